package dev.natsbroker.spring.debezium;

import java.util.List;
import java.util.Set;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** Reads the records of Debezium's connectors. */
final class Envelopes {
    static final String READ = "r";
    static final String CREATE = "c";
    static final String UPDATE = "u";
    static final String DELETE = "d";
    static final String TRUNCATE = "t";
    static final String MESSAGE = "m";

    private static final String HEARTBEAT = "io.debezium.connector.common.Heartbeat";
    private static final Set<String> WITHOUT_ZONE = Set.of("io.debezium.time.IsoDate", "io.debezium.time.IsoTime");

    private Envelopes() {}

    static boolean isHeartbeat(SourceRecord record) {
        return record.valueSchema() != null
                && HEARTBEAT.equals(record.valueSchema().name());
    }

    /** Null if the record is no envelope. */
    static @Nullable String operationOf(SourceRecord record) {
        return member(record.value(), "source") instanceof Struct && member(record.value(), "op") instanceof String op
                ? op
                : null;
    }

    /** A member of the envelope's {@code source}; null if it has none. */
    static @Nullable Object origin(SourceRecord record, String name) {
        return member(member(record.value(), "source"), name);
    }

    /** Such as {@code public.orders}; null if the record is no change of a table. */
    static @Nullable String tableOf(SourceRecord record) {
        return !MESSAGE.equals(operationOf(record)) && origin(record, "table") instanceof String table
                ? origin(record, "schema") + "." + table
                : null;
    }

    /** Whether it stands for a row that could not be decoded. */
    static boolean lacksRow(SourceRecord record) {
        String operation = operationOf(record);
        String row = DELETE.equals(operation) ? "before" : "after";
        return !TRUNCATE.equals(operation)
                && record.value() instanceof Struct envelope
                && envelope.schema().field(row) != null
                && envelope.getWithoutDefault(row) == null;
    }

    private static @Nullable Object member(@Nullable Object value, String name) {
        return value instanceof Struct struct && struct.schema().field(name) != null
                ? struct.getWithoutDefault(name)
                : null;
    }

    /** Debezium ends a date and a time of day with Z, which {@code LocalDate} and {@code LocalTime} refuse. */
    static void removeZones(@Nullable Object value) {
        if (!(value instanceof Struct struct)) {
            return;
        }
        for (Field field : struct.schema().fields()) {
            Object member = struct.getWithoutDefault(field.name());
            if (member instanceof Struct) {
                removeZones(member);
            } else if (member instanceof String && lacksZone(field.schema())) {
                struct.put(field, withoutZone(member));
            } else if (member instanceof List<?> elements
                    && lacksZone(field.schema().valueSchema())) {
                struct.put(field, elements.stream().map(Envelopes::withoutZone).toList());
            }
        }
    }

    private static boolean lacksZone(Schema schema) {
        return WITHOUT_ZONE.contains(String.valueOf(schema.name()));
    }

    private static @Nullable Object withoutZone(@Nullable Object value) {
        return value instanceof String text && text.endsWith("Z") ? text.substring(0, text.length() - 1) : value;
    }
}
