package dev.natsbroker.broker.jetstream.peer;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Encodes the records that servers exchange and store as JSON; byte arrays pass through unchanged. Unknown and missing fields are accepted, so
 * that two versions can work together. The names of the fields are a released format: a renamed component keeps its old name through
 * {@code @JsonProperty}.
 */
public final class Codec {

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
            .addModule(new SimpleModule("streams")
                    .addSerializer(StreamConfig.class, new ConfigWriter())
                    .addDeserializer(StreamConfig.class, new ConfigReader()))
            .build();

    private Codec() {}

    /** The bytes of a record. */
    public static byte[] encode(Object value) {
        return value instanceof byte[] bytes ? bytes : MAPPER.writeValueAsBytes(value);
    }

    /**
     * Reads what {@link #encode} has written.
     *
     * @throws RuntimeException if the bytes are something else
     */
    public static <T> T decode(ByteBuffer bytes, Class<T> type) {
        int from = bytes.arrayOffset() + bytes.position();
        return type == byte[].class
                ? type.cast(Arrays.copyOfRange(bytes.array(), from, from + bytes.remaining()))
                : Objects.requireNonNull(MAPPER.readValue(bytes.array(), from, bytes.remaining(), type));
    }

    private static final class ConfigWriter extends ValueSerializer<StreamConfig> {
        @Override
        public void serialize(StreamConfig config, JsonGenerator json, SerializationContext context) {
            json.writeString(GoJson.compactText(config));
        }
    }

    private static final class ConfigReader extends ValueDeserializer<StreamConfig> {
        @Override
        public StreamConfig deserialize(JsonParser json, DeserializationContext context) {
            return StreamConfigRequest.read(
                            json.getString().getBytes(StandardCharsets.UTF_8), GoJsonReader.Unknown.IGNORE)
                    .config();
        }
    }
}
