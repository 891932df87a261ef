package dev.natsbroker.spring.avro;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.Incompatibility;
import org.jspecify.annotations.Nullable;

/**
 * Says, field by field, why one schema cannot read what another has written. Avro's own check ignores logical types and gives positions instead
 * of names, so this class pairs the parts of both schemas as a reader does.
 */
final class SchemaChanges {
    private final List<String> logicalTypes = new ArrayList<>();
    private final List<String> structure = new ArrayList<>();
    /** The pairs of records that were compared; a record can contain itself. */
    private final Map<Schema, Set<Schema>> compared = new IdentityHashMap<>();

    private SchemaChanges(Schema reader, Schema writer) {
        compare(reader.getName(), reader, writer);
    }

    /** The fields whose values the reader would take for something else, without an error. */
    static List<String> ofLogicalTypes(Schema reader, Schema writer) {
        return new SchemaChanges(reader, writer).logicalTypes;
    }

    /** The fields on which the reader would fail. */
    static List<String> ofStructure(Schema reader, Schema writer) {
        List<Incompatibility> found = incompatibilities(reader, writer);
        if (found.isEmpty()) {
            return List.of();
        }
        List<String> named = new SchemaChanges(reader, writer).structure;
        return named.isEmpty() ? found.stream().map(Incompatibility::toString).toList() : named;
    }

    private static List<Incompatibility> incompatibilities(Schema reader, Schema writer) {
        return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
                .getResult()
                .getIncompatibilities();
    }

    private void compare(String path, Schema reader, Schema writer) {
        if (writer.isUnion()) {
            writer.getTypes().forEach(branch -> compare(path, reader, branch));
        } else if (reader.isUnion()) {
            Schema branch = branchFor(writer, reader);
            if (branch == null) {
                cannotRead(path, reader, writer);
            } else {
                compare(path, branch, writer);
            }
        } else {
            if (!logicalTypeOf(reader).equals(logicalTypeOf(writer))) {
                logicalTypes.add(mismatch(path, reader, writer));
            }
            compareContents(path, reader, writer);
        }
    }

    private void compareContents(String path, Schema reader, Schema writer) {
        Schema.Type common = reader.getType() == writer.getType() ? reader.getType() : null;
        if (common == Schema.Type.ARRAY) {
            compare(path + "[]", reader.getElementType(), writer.getElementType());
        } else if (common == Schema.Type.MAP) {
            compare(path + "{}", reader.getValueType(), writer.getValueType());
        } else if (common == Schema.Type.RECORD) {
            compareRecords(path, reader, writer);
        } else {
            for (Incompatibility found : incompatibilities(reader, writer)) {
                if (found.getType() == SchemaCompatibility.SchemaIncompatibilityType.MISSING_ENUM_SYMBOLS) {
                    structure.add("field '" + path + "' can have the symbols " + found.getMessage()
                            + ", which the reader's enum lacks, and that enum has no default");
                } else {
                    cannotRead(path, reader, writer);
                }
            }
        }
    }

    private void compareRecords(String path, Schema reader, Schema writer) {
        if (!compared.computeIfAbsent(reader, first -> Collections.newSetFromMap(new IdentityHashMap<>()))
                .add(writer)) {
            return;
        }
        if (!SchemaCompatibility.schemaNameEquals(reader, writer)) {
            cannotRead(path, reader, writer);
        }
        for (Schema.Field field : reader.getFields()) {
            List<Schema.Field> written = writer.getFields().stream()
                    .filter(other ->
                            other.name().equals(field.name()) || field.aliases().contains(other.name()))
                    .toList();
            written.forEach(other -> compare(path + "." + field.name(), field.schema(), other.schema()));
            if (written.isEmpty() && !field.hasDefaultValue()) {
                structure.add("field '" + path + "." + field.name() + "' is not written, and has no default");
            }
        }
    }

    /** A reader prefers the branch of the same type to one that the value can be promoted to. */
    private static @Nullable Schema branchFor(Schema writer, Schema union) {
        return Stream.<Predicate<Schema>>of(
                        branch -> branch.getFullName().equals(writer.getFullName()),
                        branch -> branch.getType() == writer.getType()
                                && SchemaCompatibility.schemaNameEquals(branch, writer),
                        branch -> incompatibilities(branch, writer).isEmpty())
                .flatMap(matches -> union.getTypes().stream().filter(matches))
                .findFirst()
                .orElse(null);
    }

    private void cannotRead(String path, Schema reader, Schema writer) {
        structure.add(mismatch(path, reader, writer));
    }

    private static String mismatch(String path, Schema reader, Schema writer) {
        return "field '" + path + "' is written as " + describe(writer) + " and read as " + describe(reader);
    }

    private static String describe(Schema schema) {
        if (schema.isUnion()) {
            return schema.getTypes().stream()
                    .map(SchemaChanges::describe)
                    .toList()
                    .toString();
        }
        String type = schema.getFullName()
                + (schema.getType() == Schema.Type.FIXED ? " of " + schema.getFixedSize() + " bytes" : "");
        return logicalTypeOf(schema).isEmpty() ? type : type + " " + logicalTypeOf(schema);
    }

    /** From the properties, because {@code getLogicalType} is null for a type that this JVM does not know. Empty for none. */
    static String logicalTypeOf(Schema schema) {
        String name = Objects.requireNonNullElse(schema.getProp("logicalType"), "");
        return name.equals("decimal")
                ? "decimal(" + schema.getObjectProp("precision") + ", "
                        + Objects.requireNonNullElse(schema.getObjectProp("scale"), 0) + ")"
                : name;
    }
}
