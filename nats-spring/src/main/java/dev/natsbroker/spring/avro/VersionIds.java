package dev.natsbroker.spring.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.avro.JsonProperties;
import org.apache.avro.Schema;
import org.apache.avro.SchemaNormalization;
import org.jspecify.annotations.Nullable;

/**
 * Names the versions of a record. A fingerprint covers only how data is written. An id adds a hash of what else decides how it is read: defaults,
 * aliases and logical types. Documentation and other properties make no new version. Ids are stored, so the hashed text must not change.
 */
final class VersionIds {
    private final StringBuilder text = new StringBuilder();
    private final Set<String> records = new HashSet<>();

    private VersionIds() {}

    static String of(Schema schema) {
        VersionIds parts = new VersionIds();
        parts.add(schema);
        long hash = SchemaNormalization.fingerprint64(parts.text.toString().getBytes(UTF_8));
        return SchemaBucket.keyOf(schema) + "-" + HexFormat.of().toHexDigits((int) hash);
    }

    static String fingerprintIn(String id) {
        return id.split("-", 2)[0];
    }

    private void add(Schema schema) {
        note(SchemaChanges.logicalTypeOf(schema));
        switch (schema.getType()) {
            case RECORD -> addRecord(schema);
            case ENUM -> note(new TreeSet<>(schema.getAliases()) + textOf(schema.getEnumDefault()));
            case FIXED -> note(new TreeSet<>(schema.getAliases()));
            case UNION -> schema.getTypes().forEach(this::add);
            case ARRAY -> add(schema.getElementType());
            case MAP -> add(schema.getValueType());
            default -> {}
        }
    }

    private void addRecord(Schema record) {
        if (records.add(record.getFullName())) {
            note(new TreeSet<>(record.getAliases()));
            for (Schema.Field field : record.getFields()) {
                note(new TreeSet<>(field.aliases()));
                note(field.hasDefaultValue() ? "=" + defaultOf(field) : "");
                add(field.schema());
            }
        }
    }

    private static String defaultOf(Schema.Field field) {
        try {
            return textOf(field.defaultVal());
        } catch (RuntimeException invalid) { // a sender can build a schema whose default does not fit its field
            return "";
        }
    }

    private static String textOf(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return HexFormat.of().formatHex(bytes);
        }
        if (value instanceof List<?> elements) {
            return elements.stream().map(VersionIds::textOf).collect(Collectors.joining(",", "[", "]"));
        }
        if (value instanceof Map<?, ?> members) {
            Map<String, String> sorted = new TreeMap<>();
            members.forEach((name, member) -> sorted.put(textOf(name), textOf(member)));
            return sorted.toString();
        }
        if (value instanceof Double || value instanceof Float) { // their decimal form depends on the JDK
            return Double.toHexString(((Number) value).doubleValue());
        }
        return value == null || value instanceof JsonProperties.Null ? "null" : "'" + value + "'";
    }

    private void note(Object part) {
        text.append(part).append('\n');
    }
}
