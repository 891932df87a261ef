package dev.natsbroker.spring.debezium.decoding;

import io.debezium.data.Envelope;
import io.debezium.relational.TableSchema;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * The member {@code units} of an envelope, which names the unit of each column that has a time as a number. JSON without a schema would not tell the
 * microseconds of an interval from the seconds in a column of integers.
 */
public final class Units {
    private static final String MEMBER = "units";
    private static final Map<String, String> BY_SCHEMA = Map.ofEntries(
            Map.entry("io.debezium.time.Date", "days"),
            Map.entry("io.debezium.time.Time", "millis"),
            Map.entry("io.debezium.time.Timestamp", "millis"),
            Map.entry("io.debezium.time.MicroDuration", "micros"),
            Map.entry("io.debezium.time.MicroTime", "micros"),
            Map.entry("io.debezium.time.MicroTimestamp", "micros"),
            Map.entry("io.debezium.time.NanoTime", "nanos"),
            Map.entry("io.debezium.time.NanoTimestamp", "nanos"),
            Map.entry("org.apache.kafka.connect.data.Date", "days"),
            Map.entry("org.apache.kafka.connect.data.Time", "millis"),
            Map.entry("org.apache.kafka.connect.data.Timestamp", "millis"));

    private Units() {}

    /** Debezium fills only the members that it knows, so the units are this member's default. */
    static Envelope envelopeOf(TableSchema table) {
        Schema usual = table.getEnvelopeSchema().schema();
        SchemaBuilder envelope = SchemaBuilder.struct().name(usual.name()).version(usual.version());
        usual.fields().forEach(field -> envelope.field(field.name(), field.schema()));
        Schema units = SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.STRING_SCHEMA)
                .name(Units.class.getName())
                .optional()
                .defaultValue(of(table.valueSchema()))
                .build();
        return Envelope.fromSchema(envelope.field(MEMBER, units).build());
    }

    private static Map<String, String> of(Schema row) {
        Map<String, String> units = new LinkedHashMap<>();
        for (Field field : row.fields()) {
            Schema value =
                    field.schema().type() == Schema.Type.ARRAY ? field.schema().valueSchema() : field.schema();
            String unit = BY_SCHEMA.get(String.valueOf(value.name()));
            if (unit != null) {
                units.put(field.name(), unit);
            }
        }
        return units;
    }

    /** Sets the member if the record's value has it, since defaults are not written. */
    public static void fillIn(@Nullable Object value) {
        if (value instanceof Struct envelope) {
            Field units = envelope.schema().field(MEMBER);
            if (units != null && Units.class.getName().equals(units.schema().name())) {
                envelope.put(units, units.schema().defaultValue());
            }
        }
    }
}
