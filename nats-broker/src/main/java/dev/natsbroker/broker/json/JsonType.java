package dev.natsbroker.broker.json;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * How values of one Go type are written, read and omitted. Immutable.
 *
 * @param <V> the Java type; null only for Go pointer types
 */
public final class JsonType<V extends @Nullable Object> {
    /** A Go {@code bool}. */
    public static final JsonType<Boolean> BOOL =
            scalar(JsonGenerator::writeBoolean, GoJsonReader::readBoolean, () -> false);

    /** A Go {@code string}. */
    public static final JsonType<String> TEXT = scalar(JsonGenerator::writeString, GoJsonReader::readText, () -> "");

    /** A Go {@code int64}. */
    public static final JsonType<Long> INT64 = whole("a 64-bit integer");

    /** A Go {@code int}, which has 64 bits, too. */
    public static final JsonType<Long> INT = INT64;

    /** A Go {@code time.Duration}: nanoseconds. */
    public static final JsonType<Long> DURATION = whole("a 64-bit integer of nanoseconds");

    /** A Go {@code int32}. */
    public static final JsonType<Integer> INT32 = scalar(
            JsonGenerator::writeNumber,
            in -> (int) in.readInt("a 32-bit integer", Integer.MIN_VALUE, Integer.MAX_VALUE),
            () -> 0);

    /** A Go {@code int} for which only small values make sense; values beyond 32 bits are clamped to the int range. */
    public static final JsonType<Integer> SMALL_INT =
            scalar(JsonGenerator::writeNumber, in -> saturated(INT.reader.apply(in)), () -> 0);

    /** A Go {@code uint64} in the bits of a long. */
    public static final JsonType<Long> UINT64 = scalar(JsonType::writeUnsigned, GoJsonReader::readUnsigned, () -> 0L);

    /** A Go {@code time.Time}, never omitted; the zero time is {@link GoTime#ZERO}. */
    public static final JsonType<Instant> TIME = new JsonType<>(
            (json, time) -> json.writeString(GoJson.text(time)),
            GoJsonReader::readTime,
            time -> false,
            NullRule.KEEP,
            () -> GoTime.ZERO);

    /** A Go {@code []string}. */
    public static final JsonType<List<String>> TEXTS = listOf(TEXT);

    /** A Go {@code []time.Duration}. */
    public static final JsonType<List<Long>> DURATIONS = listOf(DURATION);

    /** A Go {@code map[string]string}; sorted by key. */
    public static final JsonType<Map<String, String>> TEXT_MAP = mapOf(TEXT);

    /** The effect of a JSON null on a field. */
    private enum NullRule {
        KEEP,
        CLEAR,
        DECODE
    }

    private final BiConsumer<JsonGenerator, V> writer;
    private final Function<GoJsonReader, V> reader;
    private final Predicate<V> isEmpty;
    private final NullRule nullRule;
    private final Supplier<V> zero;

    private JsonType(
            BiConsumer<JsonGenerator, V> writer,
            Function<GoJsonReader, V> reader,
            Predicate<V> isEmpty,
            NullRule nullRule,
            Supplier<V> zero) {
        this.writer = writer;
        this.reader = reader;
        this.isEmpty = isEmpty;
        this.nullRule = nullRule;
        this.zero = zero;
    }

    private static <V> JsonType<V> scalar(
            BiConsumer<JsonGenerator, V> writer, Function<GoJsonReader, V> reader, Supplier<V> zero) {
        return new JsonType<>(writer, reader, zero.get()::equals, NullRule.KEEP, zero);
    }

    private static JsonType<Long> whole(String expected) {
        return scalar(JsonGenerator::writeNumber, in -> in.readInt(expected, Long.MIN_VALUE, Long.MAX_VALUE), () -> 0L);
    }

    private static void writeUnsigned(JsonGenerator json, long value) {
        if (value >= 0) {
            json.writeNumber(value);
        } else {
            json.writeRawValue(Long.toUnsignedString(value));
        }
    }

    private static int saturated(long value) {
        return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, value));
    }

    /**
     * A Go type with its own decoder, such as an enumeration: the decoder receives the raw text of the value, including null.
     *
     * @param decoder throws {@link GoJsonException} for an invalid value
     * @param zero the value that counts as empty
     */
    public static <V> JsonType<V> custom(Function<V, String> encoder, Function<String, V> decoder, V zero) {
        return new JsonType<>(
                (json, value) -> json.writeString(encoder.apply(value)),
                in -> decoder.apply(in.readRaw()),
                zero::equals,
                NullRule.DECODE,
                () -> zero);
    }

    /** A Go struct, never omitted. */
    public static <T, B> JsonType<T> object(JsonFields<T, B> fields, Supplier<B> start, Function<B, T> finish) {
        return new JsonType<>(
                fields::write,
                in -> finish.apply(fields.read(in, start.get())),
                value -> false,
                NullRule.KEEP,
                () -> finish.apply(start.get()));
    }

    /** A Go struct that is only ever written. */
    public static <T> JsonType<T> object(JsonFields<T, ?> fields) {
        return new JsonType<>(fields::write, JsonType::unreadable, value -> false, NullRule.KEEP, JsonType::unreadable);
    }

    private static <T> T unreadable(GoJsonReader in) {
        return unreadable();
    }

    private static <T> T unreadable() {
        throw new IllegalStateException("this type is only written");
    }

    /** A Go pointer: JSON null makes it null, and null is empty. */
    public static <V> JsonType<@Nullable V> pointerTo(JsonType<V> type) {
        return new JsonType<@Nullable V>(
                (json, value) -> {
                    if (value == null) {
                        json.writeNull();
                    } else {
                        type.write(json, value);
                    }
                },
                in -> type.reader.apply(in),
                value -> value == null,
                NullRule.CLEAR,
                () -> null);
    }

    /** A Go slice; JSON null makes it empty. */
    public static <V> JsonType<List<V>> listOf(JsonType<V> element) {
        return new JsonType<>(
                (json, list) -> {
                    json.writeStartArray();
                    list.forEach(value -> element.write(json, value));
                    json.writeEndArray();
                },
                in -> in.readArray(new ArrayList<V>(), element::readElement),
                List::isEmpty,
                NullRule.CLEAR,
                List::of);
    }

    /** A Go map with string keys; JSON null makes it empty. */
    public static <V> JsonType<Map<String, V>> mapOf(JsonType<V> value) {
        return new JsonType<>(
                (json, map) -> {
                    json.writeStartObject();
                    sorted(map).forEach((key, each) -> {
                        json.writeName(key);
                        value.write(json, each);
                    });
                    json.writeEndObject();
                },
                in -> in.readMap(new TreeMap<String, V>(), value::readElement),
                Map::isEmpty,
                NullRule.CLEAR,
                Map::of);
    }

    private static <V> Map<String, V> sorted(Map<String, V> map) {
        return map.size() < 2 || map instanceof SortedMap<String, V> known && known.comparator() == null
                ? map
                : new TreeMap<>(map);
    }

    void write(JsonGenerator json, V value) {
        writer.accept(json, value);
    }

    boolean isEmpty(V value) {
        return isEmpty.test(value);
    }

    /** Reads a field's value and passes it to the setter, unless a JSON null leaves the field unchanged. */
    void readField(GoJsonReader in, java.util.function.Consumer<V> target) {
        if (!in.isNull() || nullRule == NullRule.DECODE) {
            target.accept(reader.apply(in));
            return;
        }
        in.skipValue();
        if (nullRule == NullRule.CLEAR) {
            target.accept(zero.get());
        }
    }

    private V readElement(GoJsonReader in) {
        if (in.isNull() && nullRule != NullRule.DECODE) {
            in.skipValue();
            return zero.get();
        }
        return reader.apply(in);
    }
}
