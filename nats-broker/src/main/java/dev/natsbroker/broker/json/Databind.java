package dev.natsbroker.broker.json;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Jackson, set up to write as Go does, for what the engine has no record of: trees, and the objects that an application puts on a page. A class of
 * its own, because it takes long to load.
 */
final class Databind {

    private static final JsonMapper MAPPER = JsonMapper.builder(JsonTrees.FACTORY)
            .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY, MapperFeature.SORT_CREATOR_PROPERTIES_FIRST)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .addModule(new SimpleModule("go")
                    .addSerializer(Instant.class, new GoWriter())
                    .addSerializer(JsonWritable.class, new GoWriter())
                    .addSerializer(double.class, new GoWriter())
                    .addSerializer(Double.class, new GoWriter()))
            .build();

    private Databind() {}

    static byte[] write(Object value) {
        return MAPPER.writeValueAsBytes(value);
    }

    static JsonNode tree(byte[] json) {
        return MAPPER.readTree(json);
    }

    static JsonParser parser(byte[] json) {
        return MAPPER.reader()
                .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .createParser(json);
    }

    private static final class GoWriter extends ValueSerializer<Object> {

        @Override
        public void serialize(Object value, JsonGenerator json, SerializationContext context) {
            json.writeRawValue(new String(JsonEncoder.encode(value, Dialect.GO), StandardCharsets.UTF_8));
        }
    }
}
