package dev.natsbroker.broker.json;

import dev.natsbroker.broker.json.JsonDecoder.Mode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;

/**
 * Writes and reads JSON exactly as Go does, so that scripts that compare text and clients that show errors keep working.
 *
 * <p>An object is a record. Its components declare its members for both directions: in their order, and with their names in snake case. A
 * name that ends in {@code Nanos} is a duration, and loses that ending. {@link JsonName}, {@link OmitEmpty}, {@link Inline} and {@link Unsigned}
 * say the rest, and {@link Nullable} marks what is a pointer in Go.
 *
 * <pre>{@code
 * record Page(@JsonName("seq") @Unsigned long sequence, @OmitEmpty long maxAgeNanos) {}   // {"seq":1,"max_age":5}
 * }</pre>
 *
 * <p>Maps are sorted by key, {@code <>&} is escaped, bytes are in Base64, and numbers and times have no trailing zeros.
 */
public final class GoJson {

    private GoJson() {}

    /** UTF-8, on one line. */
    public static byte[] compact(Object value) {
        return JsonEncoder.encode(value, Dialect.GO);
    }

    /** Like {@link #compact}, as a string. */
    public static String compactText(Object value) {
        return new String(compact(value), StandardCharsets.UTF_8);
    }

    /** UTF-8, indented by two spaces. */
    public static byte[] indented(Object value) {
        return JsonLayout.indent(compact(value));
    }

    /** A time in RFC 3339 with up to nine fractional digits, in UTC. */
    public static String text(Instant time) {
        return Rfc3339.format(time);
    }

    /**
     * Reads a record. Names are case-insensitive, later documents in the input override earlier ones, and what is missing has its zero value.
     * JSON null clears a list, a map and a nullable component, and leaves any other unchanged.
     *
     * @throws GoJsonException that names the field
     */
    public static <T> T read(byte[] json, Class<T> type, UnknownFields unknown) {
        return JsonDecoder.decodeAll(json, type, unknown == UnknownFields.REJECT ? Mode.STRICT : Mode.LENIENT);
    }

    /** Like {@link #read(byte[], Class, UnknownFields)}, and skips unknown fields. */
    public static <T> T read(byte[] json, Class<T> type) {
        return read(json, type, UnknownFields.IGNORE);
    }

    /** Like {@link #read(byte[], Class)}, for members whose names and types are data: passes on each value in the order of the input. */
    public static void readEach(byte[] json, Map<String, Class<?>> types, BiConsumer<String, Object> receiver) {
        JsonDecoder.decodeMembers(json, types, receiver);
    }

    /**
     * Reads what fits a record from text that may be anything, and never fails. Names must match exactly. A member of another type counts as
     * missing, and so do all members of what is not one JSON object.
     */
    public static <T> T pick(byte[] text, Class<T> type) {
        try {
            return JsonDecoder.decodeOne(text, type, Mode.PICKING);
        } catch (GoJsonException | IllegalArgumentException e) {
            return read(new byte[0], type);
        }
    }

    /** Like {@link #pick(byte[], Class)}. */
    public static <T> T pick(String text, Class<T> type) {
        return pick(text.getBytes(StandardCharsets.UTF_8), type);
    }

    /** Parses free-form JSON into a tree that can be modified and written again. */
    public static JsonNode tree(byte[] json) {
        return Databind.tree(json);
    }

    /** A streaming parser, for callers that must see duplicate keys; {@code readValueAsTree} reads a single value from it. */
    public static JsonParser parser(byte[] json) {
        return Databind.parser(json);
    }
}
