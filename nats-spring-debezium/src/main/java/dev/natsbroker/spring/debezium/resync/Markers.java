package dev.natsbroker.spring.debezium.resync;

import io.debezium.schema.SchemaFactory;
import io.debezium.schema.SchemaNameAdjuster;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;

/**
 * The messages that a resync writes to the database's log, to learn at once when the engine has come that far. This transform runs first and makes them
 * heartbeats, which the application's own transforms already have to expect.
 */
public final class Markers implements Transformation<SourceRecord> {
    private static final String PREFIX = "nats-resync";

    /** Writes one. */
    public static final String STATEMENT = "SELECT pg_logical_emit_message(true, '" + PREFIX + "', '')";

    private static final Schema KEY = SchemaFactory.get().heartbeatKeySchema(SchemaNameAdjuster.NO_OP);
    private static final Schema VALUE = SchemaFactory.get().heartbeatValueSchema(SchemaNameAdjuster.NO_OP);

    private String topic = "";

    /** Makes the engine with these properties deliver them. */
    public static void enable(Properties engine) {
        if (engine.remove("message.prefix.exclude.list", ".*")
                || !engine.getProperty("message.prefix.include.list", "").isBlank()) {
            prepend(engine, "message.prefix.include.list");
        }
        prepend(engine, "transforms");
        engine.setProperty("transforms." + PREFIX + ".type", Markers.class.getName());
        engine.setProperty(
                "transforms." + PREFIX + ".topic",
                engine.getProperty("topic.heartbeat.prefix", "__debezium-heartbeat") + "."
                        + engine.getProperty("topic.prefix"));
    }

    private static void prepend(Properties engine, String list) {
        String others = engine.getProperty(list, "");
        engine.setProperty(list, others.isBlank() ? PREFIX : PREFIX + "," + others);
    }

    @Override
    public void configure(Map<String, ?> properties) {
        topic = String.valueOf(properties.get("topic"));
    }

    @Override
    public SourceRecord apply(SourceRecord record) {
        if (!(record.value() instanceof Struct value)
                || value.schema().field("message") == null
                || !PREFIX.equals(value.getStruct("message").get("prefix"))) {
            return record;
        }
        Struct key = new Struct(KEY).put("serverName", value.getStruct("source").get("name"));
        return record.newRecord(topic, 0, KEY, key, VALUE, new Struct(VALUE).put("ts_ms", value.get("ts_ms")), null);
    }

    @Override
    public ConfigDef config() {
        return new ConfigDef();
    }

    @Override
    public void close() {}
}
