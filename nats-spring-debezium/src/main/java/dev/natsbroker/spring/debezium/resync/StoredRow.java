package dev.natsbroker.spring.debezium.resync;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The last message on a subject.
 *
 * @param headers as they are on the wire
 * @param envelope a missing node if the message is none
 */
public record StoredRow(String stream, long sequence, Instant time, String headers, JsonNode envelope) {

    /** Whether it holds a row, and no truncation has followed. */
    public boolean isLive(@Nullable StoredRow truncation) {
        return envelope.path("after").isObject()
                && (truncation == null
                        || (stream.equals(truncation.stream)
                                ? sequence > truncation.sequence
                                : time.isAfter(truncation.time)));
    }

    /** A transform can give several tables the same subjects, also those of other sources and databases. */
    public boolean isFrom(String topicPrefix, String database) {
        return envelope.at("/source/name").asString(topicPrefix).equals(topicPrefix)
                && envelope.at("/source/db").asString(database).equals(database);
    }

    public String table() {
        return tableOf(envelope);
    }

    private static String tableOf(JsonNode envelope) {
        return envelope.at("/source/schema").asString("") + "."
                + envelope.at("/source/table").asString("");
    }

    public @Nullable String header(String name) {
        return headers.lines()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).trim())
                .findFirst()
                .orElse(null);
    }

    /** A missing column counts as NULL, so a new one without a default changes no row. */
    public boolean hasRowOf(JsonNode other) {
        return tableOf(envelope).equals(tableOf(other)) && valuesOf(envelope).equals(valuesOf(other));
    }

    private static Map<String, JsonNode> valuesOf(JsonNode envelope) {
        return envelope.path("after")
                .propertyStream()
                .filter(column -> !column.getValue().isNull())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** The envelope that deletes it, or empties its table. */
    public ObjectNode removal(String operation, @Nullable JsonNode before, Instant now) {
        ObjectNode copy = (ObjectNode) envelope.deepCopy();
        copy.put("op", operation).putNull("after").set("before", before);
        ObjectNode source = copy.withObjectProperty("source")
                .put("snapshot", "incremental")
                .putNull("txId")
                .putNull("lsn")
                .putNull("sequence");
        long millis = now.toEpochMilli();
        List.of(copy, source)
                .forEach(node ->
                        node.put("ts_ms", millis).put("ts_us", millis * 1_000).put("ts_ns", millis * 1_000_000));
        return copy;
    }

    /** Its values in those of these columns that still have their type, so that a listener with the present types can read them. */
    public ObjectNode valuesIn(Collection<String> columns, Schema present) {
        ObjectNode row = (ObjectNode) envelope.path("after").deepCopy();
        return row.retain(present.fields().stream()
                .filter(column -> fits(row.path(column.name()), column.schema()))
                .map(Field::name)
                .filter(columns::contains)
                .toList());
    }

    private static boolean fits(JsonNode value, Schema column) {
        return switch (column.type()) {
            case BOOLEAN -> value.isBoolean();
            case STRING, BYTES -> value.isString();
            case ARRAY -> value.isArray();
            case MAP, STRUCT -> value.isObject();
            case INT8, INT16, INT32, INT64, FLOAT32, FLOAT64 -> value.isNumber();
        };
    }
}
