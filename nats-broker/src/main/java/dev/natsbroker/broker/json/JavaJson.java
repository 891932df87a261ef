package dev.natsbroker.broker.json;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.List;

/**
 * Writes and reads the records that only our own servers store and exchange. They are declared as for {@link GoJson}, but their released format
 * follows Java's conventions: a member has exactly the name of its component, a map keeps its order, and a missing object is null. Unknown and
 * missing members are accepted, so that two versions can work together. A renamed component keeps its old name through {@link JsonName}.
 */
public final class JavaJson {

    private JavaJson() {}

    /** UTF-8, on one line. */
    public static byte[] write(Object value) {
        return JsonEncoder.encode(value, Dialect.JAVA);
    }

    /** Like {@link #write}, as a string. */
    public static String text(Object value) {
        return text(value, List.of());
    }

    /** Like {@link #text(Object)}, without the members of these names. */
    public static String text(Object value, List<String> omitted) {
        return new String(JsonEncoder.encode(value, Dialect.JAVA, omitted), StandardCharsets.UTF_8);
    }

    /** @throws IllegalStateException if it is not the JSON of such a value, which is never the fault of a client's request */
    public static <T> T read(byte[] json, Class<T> type) {
        try {
            return JsonDecoder.decodeOne(json, type, JsonDecoder.Mode.JAVA);
        } catch (GoJsonException | DateTimeException | IllegalArgumentException e) {
            throw new IllegalStateException("Cannot read a " + type.getSimpleName() + ": " + e.getMessage(), e);
        }
    }

    /** Like {@link #read(byte[], Class)}. */
    public static <T> T read(String json, Class<T> type) {
        return read(json.getBytes(StandardCharsets.UTF_8), type);
    }
}
