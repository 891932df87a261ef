package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.debezium.decoding.Units;
import dev.natsbroker.spring.debezium.resync.StoredRow;
import io.debezium.relational.TableSchema;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Turns the records of one run of an engine into messages, in their order. Used by one thread. */
final class ChangeMessages {
    private final JsonConverter json = new JsonConverter();
    private final Map<List<String>, String> tables = new HashMap<>();
    private final String subjectPrefix;
    private final ChangeLog log;
    private final Clock clock;
    private @Nullable LogPlace lastPlace;

    ChangeMessages(String subjectPrefix, ChangeLog log, Clock clock) {
        this.subjectPrefix = subjectPrefix;
        this.log = log;
        this.clock = clock;
        // By default a column that is NULL would show the default of its table.
        json.configure(Map.of("schemas.enable", false, "replace.null.with.default", false), false);
    }

    /** Null for a heartbeat. */
    @Nullable
    ChangeMessage of(SourceRecord record) {
        if (Envelopes.isHeartbeat(record)) {
            return null;
        }
        Envelopes.removeZones(record.key());
        Envelopes.removeZones(record.value());
        Units.fillIn(record.value());
        String operation = Envelopes.operationOf(record);
        byte[] payload = record.value() == null
                ? new byte[0]
                : json.fromConnectData(record.topic(), record.valueSchema(), record.value());
        Instant time = Envelopes.origin(record, "ts_ms") instanceof Long millis
                ? Instant.ofEpochMilli(millis)
                : clock.instant();
        return new ChangeMessage(tableOf(record), keyOf(record, operation), operation, payload, placeOf(record), time);
    }

    /** Without the work for a payload. */
    ChangeMessage subjectOf(SourceRecord record) {
        Envelopes.removeZones(record.key());
        return ChangeMessage.on(tableOf(record) + "." + keyOf(record, Envelopes.READ));
    }

    /** The message that removes a row which its table no longer has. Rows without a key can only go all at once. */
    ChangeMessage removalOf(ChangeMessage subject, StoredRow row, TableSchema table, List<String> identity) {
        String operation = subject.lacksKey() ? Envelopes.TRUNCATE : Envelopes.DELETE;
        JsonNode before = subject.lacksKey() ? null : oldRowOf(subject.key(), row, table, identity);
        byte[] payload = StateStore.JSON.writeValueAsBytes(row.removal(operation, before, clock.instant()));
        return new ChangeMessage(
                subject.table(),
                subject.lacksKey() ? Tokens.ALL_ROWS : subject.key(),
                operation,
                payload,
                null,
                clock.instant());
    }

    /** As in the log, only the replica identity has real values. So has the key, which a migration or a transform may have given other columns. */
    private ObjectNode oldRowOf(String key, StoredRow row, TableSchema table, List<String> identity) {
        ObjectNode before = blankRowOf(table);
        before.setAll(row.valuesIn(identity, table.valueSchema()));
        JsonNode stored = row.envelope().path("after");
        List<String> names =
                table.keySchema().fields().stream().map(Field::name).toList();
        List<String> tokens = List.of(key.split(",", -1));
        for (int i = 0; i < tokens.size(); i++) {
            String token = tokens.get(i);
            String present = i < names.size() ? names.get(i) : "";
            List<String> matches = stored.propertyNames().stream()
                    .filter(name -> Tokens.of(stored.get(name).asString("")).equals(token))
                    .toList();
            for (String name : matches.contains(present) ? List.of(present) : matches) {
                before.set(name, stored.get(name));
                if (names.size() == tokens.size() && !stored.has(present)) {
                    before.set(present, stored.get(name));
                }
            }
        }
        return before;
    }

    /** Column by column, since a converter may have no value for one that its schema requires. */
    private ObjectNode blankRowOf(TableSchema table) {
        Struct blank = table.valueFromColumnData(new Object[0]);
        Envelopes.removeZones(blank);
        ObjectNode row = StateStore.JSON.createObjectNode();
        for (Field column : blank.schema().fields()) {
            Object value = blank.getWithoutDefault(column.name());
            row.set(
                    column.name(),
                    value == null ? null : StateStore.JSON.readTree(json.fromConnectData("", column.schema(), value)));
        }
        return row;
    }

    /** The subject of a table such as {@code public.orders} without its last token, unless a transform changes it. */
    String usualSubjectsOf(String topicPrefix, String table) {
        return join(Stream.concat(Arrays.stream(topicPrefix.split("\\.", -1)), Arrays.stream(table.split("\\.", 2))));
    }

    private @Nullable LogPlace placeOf(SourceRecord record) {
        LogPlace first = log.placeOf(record);
        if (first == null) {
            return null;
        }
        lastPlace = lastPlace == null ? first : first.following(lastPlace);
        return lastPlace;
    }

    private static String keyOf(SourceRecord record, @Nullable String operation) {
        if (Envelopes.TRUNCATE.equals(operation)) {
            return Tokens.ALL_ROWS;
        }
        return record.key() == null ? Tokens.NO_KEY : Tokens.ofKey(record.key());
    }

    private String tableOf(SourceRecord record) {
        List<String> names = Stream.of(
                        record.topic(),
                        Envelopes.origin(record, "name"),
                        Envelopes.origin(record, "schema"),
                        Envelopes.origin(record, "table"))
                .map(String::valueOf)
                .toList();
        return tables.computeIfAbsent(names, any -> subjectOf(names.get(0), names.get(1), names.get(2), names.get(3)));
    }

    /** Debezium's topic has an underscore for each character that Kafka forbids, so two tables can share it. Unless it was rerouted, their own names count. */
    private String subjectOf(String topic, String topicPrefix, String schema, String table) {
        String usual = (topicPrefix + "." + schema + "." + table)
                .replaceAll("[^\\x{0}-\\x{FFFF}]", "__")
                .replaceAll("[^\\w.-]", "_");
        Stream<String> tokens = topic.equals(usual)
                ? Stream.concat(Arrays.stream(topicPrefix.split("\\.", -1)), Stream.of(schema, table))
                : Arrays.stream(topic.split("\\.", -1));
        return join(tokens);
    }

    private String join(Stream<String> tokens) {
        return subjectPrefix + "." + tokens.map(Tokens::of).collect(Collectors.joining("."));
    }
}
