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
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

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

    /**
     * The message that removes a row which its table no longer has. Rows without a key can only go all at once.
     *
     * @param table null if it is gone
     */
    ChangeMessage removalOf(ChangeMessage subject, StoredRow row, @Nullable TableSchema table) {
        Instant now = clock.instant();
        if (subject.lacksKey()) {
            return new ChangeMessage(
                    subject.table(),
                    Tokens.ALL_ROWS,
                    Envelopes.TRUNCATE,
                    StateStore.JSON.writeValueAsBytes(row.truncation(now)),
                    null,
                    now);
        }
        List<JsonNode> key = Arrays.stream(subject.key().split(",", -1))
                .flatMap(token -> row.envelope()
                        .path("after")
                        .valueStream()
                        .filter(value -> Tokens.of(value.asString("")).equals(token))
                        .limit(1))
                .toList();
        return new ChangeMessage(
                subject.table(),
                subject.key(),
                Envelopes.DELETE,
                StateStore.JSON.writeValueAsBytes(row.deletion(now, table, key)),
                null,
                now);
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
