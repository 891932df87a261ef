package dev.natsbroker.broker.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Writes one value, by the classes of its parts. */
final class JsonEncoder {

    private final Dialect dialect;
    private final JsonOutput out = new JsonOutput(1024);

    private JsonEncoder(Dialect dialect) {
        this.dialect = dialect;
    }

    static byte[] encode(Object value, Dialect dialect) {
        return encode(value, dialect, List.of());
    }

    /** @param omitted names of members that are left out, if the value is a {@link Struct} */
    static byte[] encode(Object value, Dialect dialect, List<String> omitted) {
        JsonEncoder encoder = new JsonEncoder(dialect);
        if (omitted.isEmpty()) {
            encoder.write(value, false);
        } else {
            encoder.out.put('{');
            encoder.writeStruct(value, omitted);
            encoder.out.put('}');
        }
        return encoder.out.toBytes();
    }

    private void write(@Nullable Object value, boolean isUnsigned) {
        if (value instanceof String text) {
            out.quote(text, dialect);
        } else if (value instanceof Long number && isUnsigned) {
            out.putAscii(Long.toUnsignedString(number));
        } else if (value == null
                || value instanceof Long
                || value instanceof Boolean
                || value instanceof Integer
                || value instanceof BigInteger) {
            out.putAscii(String.valueOf(value));
        } else if (value instanceof Double number) {
            out.put(BigDecimal.valueOf(number).stripTrailingZeros().toPlainString());
        } else if (value instanceof RawJson raw) {
            out.put(raw.text());
        } else if (textOf(value) instanceof String text) {
            out.quote(text, dialect);
        } else {
            writeComposite(value, isUnsigned);
        }
    }

    /** The string that stands for a value, or else the value. */
    private Object textOf(Object value) {
        if (value instanceof Instant time) {
            return dialect == Dialect.GO ? Rfc3339.format(time) : time.toString();
        } else if (value instanceof byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        } else if (value instanceof Enum<?> || value instanceof UUID) {
            return value instanceof WireName constant ? constant.wireName() : value.toString();
        }
        return dialect.embeds(value.getClass()) ? new String(encode(value, Dialect.GO), StandardCharsets.UTF_8) : value;
    }

    private void writeComposite(Object value, boolean isUnsigned) {
        if (value instanceof JsonWritable writable) {
            write(writable.asJson(), isUnsigned);
        } else if (value instanceof JsonObject || Struct.isOne(value.getClass()) || value instanceof Map<?, ?>) {
            out.put('{');
            writeMembers(value, isUnsigned);
            out.put('}');
        } else if (value instanceof Collection<?> elements) {
            writeArray(elements, isUnsigned);
        } else if (value instanceof long[] numbers) {
            writeArray(Arrays.stream(numbers).boxed().toList(), isUnsigned);
        } else if (dialect == Dialect.GO) {
            out.put(Databind.write(value));
        } else {
            throw new IllegalArgumentException(value.getClass().getName() + " cannot be read back: make it a record");
        }
    }

    private void writeArray(Collection<?> elements, boolean isUnsigned) {
        out.put('[');
        for (Object element : elements) {
            out.separate();
            write(element, isUnsigned);
        }
        out.put(']');
    }

    private void writeMembers(@Nullable Object object, boolean isUnsigned) {
        if (object instanceof JsonObject varying) {
            for (JsonObject.Entry entry : varying.entries()) {
                writeMember(entry.name(), entry.value(), false);
            }
        } else if (object instanceof RawJson raw) {
            writeMembersOf(raw.text().getBytes(StandardCharsets.UTF_8));
        } else if (object instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : inOrder(map).entrySet()) {
                writeMember(String.valueOf(entry.getKey()), entry.getValue(), isUnsigned);
            }
        } else if (object != null) {
            writeStruct(object, List.of());
        }
    }

    private void writeMembersOf(byte[] object) {
        if (object.length > "{}".length()) {
            out.separate();
            out.put(object, 1, object.length - 1);
        }
    }

    private Map<?, ?> inOrder(Map<?, ?> map) {
        boolean isKept = dialect == Dialect.JAVA || map.size() < 2 || map instanceof SortedMap<?, ?>;
        return isKept || !(map.keySet().iterator().next() instanceof Comparable<?>) ? map : new TreeMap<>(map);
    }

    /** @param name null to inline the value */
    private void writeMember(@Nullable String name, @Nullable Object value, boolean isUnsigned) {
        if (name == null) {
            writeMembers(value, false);
        } else {
            out.separate();
            out.quote(name, dialect);
            out.put(':');
            write(value, isUnsigned);
        }
    }

    private void writeStruct(Object struct, List<String> omitted) {
        for (Member member : Struct.of(struct.getClass(), dialect).members) {
            Object value = member.get(struct);
            if (member.isInline) {
                writeMembers(value, false);
            } else if (!member.omits(value) && !omitted.contains(member.name)) {
                out.separate();
                out.put(member.label);
                write(value, member.isUnsigned);
            }
        }
    }
}
