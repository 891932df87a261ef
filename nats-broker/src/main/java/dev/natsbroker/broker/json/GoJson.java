package dev.natsbroker.broker.json;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.StdSerializer;

/**
 * Writes JSON exactly as Go's encoder does, so that scripts that compare text keep working: fields in declaration order, maps sorted by key,
 * two-space indentation, {@code <>&} escaped, integers without a fraction, times without trailing zeros.
 *
 * <p>Separate from the monitoring pages because this class loads the JSON library, which is deferred until the first request.
 */
public final class GoJson {

    private static final JsonFactory STREAMING = factory();

    /** Loaded lazily, because it takes several times as long to load as the generator alone. */
    private static final class Mapping {
        static final JsonMapper MAPPER = JsonMapper.builder(factory())
                .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY, MapperFeature.SORT_CREATOR_PROPERTIES_FIRST)
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .defaultPrettyPrinter(twoBlanks())
                .addModule(new SimpleModule("go")
                        .addSerializer(Instant.class, new InstantWriter())
                        .addSerializer(JsonWritable.class, new WritableWriter())
                        .addSerializer(double.class, new DoubleWriter())
                        .addSerializer(Double.class, new DoubleWriter()))
                .build();
    }

    private GoJson() {}

    /** UTF-8, indented. */
    public static byte[] indented(Object value) {
        return Mapping.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsBytes(value);
    }

    /** UTF-8, on one line. */
    public static byte[] compact(Object value) {
        return Mapping.MAPPER.writeValueAsBytes(value);
    }

    /** Like {@link #compact}, for a value that writes only names, strings, numbers and booleans; the first call is much faster. */
    public static byte[] streamed(JsonWritable value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(0);
        try (JsonGenerator json = STREAMING.createGenerator(ObjectWriteContext.empty(), bytes)) {
            value.writeTo(json);
        }
        return bytes.toByteArray();
    }

    /** Parses {@code json} into a tree that can be modified and written again. */
    public static JsonNode tree(byte[] json) {
        return Mapping.MAPPER.readTree(json);
    }

    /** A streaming parser, for callers that must see duplicate keys; {@code readValueAsTree} reads a single value from it. */
    public static JsonParser parser(byte[] json) {
        return Mapping.MAPPER
                .reader()
                .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .createParser(json);
    }

    /** Like {@link #compact}, but returns a string, such as a quoted string, to embed in other JSON. */
    public static String compactText(Object value) {
        return new String(compact(value), StandardCharsets.UTF_8);
    }

    /** A time in RFC 3339 with up to nine fractional digits, in UTC. */
    public static String text(Instant time) {
        return Rfc3339.format(time);
    }

    private static JsonFactory factory() {
        return JsonFactory.builder()
                .characterEscapes(new HtmlSafeEscapes())
                .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                .build();
    }

    private static DefaultPrettyPrinter twoBlanks() {
        DefaultIndenter indenter = new DefaultIndenter("  ", "\n");
        return new DefaultPrettyPrinter(Separators.createDefaultInstance()
                        .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                        .withObjectEmptySeparator("")
                        .withArrayEmptySeparator(""))
                .withObjectIndenter(indenter)
                .withArrayIndenter(indenter);
    }

    private static final class InstantWriter extends StdSerializer<Instant> {
        InstantWriter() {
            super(Instant.class);
        }

        @Override
        public void serialize(Instant time, JsonGenerator json, SerializationContext context) {
            json.writeString(text(time));
        }
    }

    private static final class WritableWriter extends StdSerializer<JsonWritable> {
        WritableWriter() {
            super(JsonWritable.class);
        }

        @Override
        public void serialize(JsonWritable value, JsonGenerator json, SerializationContext context) {
            value.writeTo(json);
        }
    }

    private static final class DoubleWriter extends StdSerializer<Double> {
        DoubleWriter() {
            super(Double.class);
        }

        @Override
        public void serialize(Double value, JsonGenerator json, SerializationContext context) {
            json.writeNumber(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
        }
    }

    /** Escapes characters that are markup in HTML or JavaScript, in addition to those that JSON requires. */
    private static final class HtmlSafeEscapes extends CharacterEscapes {
        private static final long serialVersionUID = 1L;
        private static final char LINE_SEPARATOR = '\u2028';
        private static final char PARAGRAPH_SEPARATOR = '\u2029';

        private final int[] ascii = standardAsciiEscapesForJSON();

        HtmlSafeEscapes() {
            for (char markup : new char[] {'<', '>', '&'}) {
                ascii[markup] = ESCAPE_STANDARD;
            }
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii.clone();
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int character) {
            return switch (character) {
                case LINE_SEPARATOR -> new SerializedString("\\u2028");
                case PARAGRAPH_SEPARATOR -> new SerializedString("\\u2029");
                default -> null;
            };
        }
    }
}
