package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.debezium.catalog.CapturedRowsQuery;
import dev.natsbroker.spring.debezium.decoding.Decoding;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** The properties of a source's engine: the application's, on top of defaults that lose nothing and suit a listener with a typed change. Immutable. */
final class EngineProperties {
    private static final String POSTGRESQL = "io.debezium.connector.postgresql.PostgresConnector";

    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry("heartbeat.interval.ms", "10000"),
            Map.entry("poll.interval.ms", "50"),
            // Debezium skips truncations, and sends null for a value that it cannot convert.
            Map.entry("skipped.operations", "none"),
            Map.entry("event.converting.failure.handling.mode", "fail"),
            // A listener could read neither of these messages as a change.
            Map.entry("tombstones.on.delete", "false"),
            Map.entry("include.schema.changes", "false"),
            // JSON without a schema does not say that bytes are a decimal.
            Map.entry("decimal.handling.mode", "string"));

    private static final Map<String, String> POSTGRESQL_DEFAULTS = Map.ofEntries(
            Map.entry("plugin.name", "pgoutput"),
            Map.entry("slot.retry.delay.ms", "1000"),
            // DefaultPublication creates it.
            Map.entry("publication.autocreate.mode", "disabled"),
            // Debezium ignores it before PostgreSQL 17, and on a standby.
            Map.entry("slot.failover", "true"),
            // Debezium holds 8,192 rows in its queue, and the driver 10,240, however wide they are.
            Map.entry("max.queue.size.in.bytes", "16777216"),
            Map.entry("snapshot.fetch.size", "32"),
            Map.entry("snapshot.query.mode", "custom"),
            Map.entry("snapshot.query.mode.custom.name", CapturedRowsQuery.NAME),
            Map.entry("include.unknown.datatypes", "true"),
            // Or the changes of a partitioned table would have the names of its partitions, and be filtered out.
            Map.entry("publish.via.partition.root", "true"),
            // A new slot waits for open transactions. An engine that gave up first would leave its connector running.
            Map.entry("internal.task.management.timeout.ms", "900000"),
            // Jackson would take microseconds for seconds.
            Map.entry("time.precision.mode", "isostring"),
            // A slot only advances with a transaction in its own database, and keeps the log of all others until then.
            Map.entry("heartbeat.action.query", "SELECT pg_logical_emit_message(true, 'nats-heartbeat', '')"));

    /** A property that may only have one of these values, or none. */
    private record Rule(String property, List<String> allowed, String reason) {}

    private static final List<Rule> RULES = List.of(
            new Rule("offset.storage", List.of(), "the position is kept in a bucket"),
            new Rule("offset.commit.policy", List.of(), "the position is saved after each batch"),
            new Rule("errors.max.retries", List.of("0"), "the source retries by itself, and reports its failures"),
            new Rule("event.processing.failure.handling.mode", List.of("fail"), "a source skips no change"),
            new Rule("notification.enabled.channels", List.of("log", "jmx"), "only changes are published"),
            new Rule("tasks.max", List.of("1"), "a source has one position"));

    private static final List<Rule> POSTGRESQL_RULES = List.of(
            new Rule("snapshot.mode", List.of("initial", "no_data"), "the other modes skip changes or end the source"),
            new Rule("slot.drop.on.stop", List.of("false"), "the changes between two starts would be lost"),
            new Rule("lsn.flush.mode", List.of("connector"), "the slot must follow the saved position"),
            new Rule("flush.lsn.source", List.of("true"), "the slot must follow the saved position"),
            new Rule("offset.mismatch.strategy", List.of(), "a slot that is ahead of the position has lost changes"),
            new Rule(
                    "provide.transaction.metadata",
                    List.of("false"),
                    "only changes are published; each names its transaction as source.txId"));

    private final String source;
    private final boolean hasDefaultPublication;
    private final Map<String, String> values = new TreeMap<>(DEFAULTS);

    /** @throws IllegalArgumentException if the source could not run, or not without losses */
    EngineProperties(String source, Map<String, String> given) {
        this.source = source;
        this.hasDefaultPublication = !given.containsKey("publication.autocreate.mode");
        requireConnector(given.get("connector.class"));
        RULES.forEach(rule -> check(rule, given));
        values.put("name", source);
        values.put("topic.prefix", source);
        if (POSTGRESQL.equals(given.get("connector.class"))) {
            POSTGRESQL_RULES.forEach(rule -> check(rule, given));
            addPostgresDefaults(given);
        }
        values.putAll(given);
        if (isPostgres()) {
            values.putAll(Decoding.PROPERTIES);
            values.merge(
                    "post.processors", "large-values", (others, own) -> others.isBlank() ? "" : own + "," + others);
            // Debezium would look for a post-processor with an empty name.
            values.remove("post.processors", "");
        }
        values.put("errors.max.retries", "0");
        values.put("offset.storage", SeededOffsetStore.class.getName());
        checkHeartbeat();
    }

    private void requireConnector(@Nullable String connector) {
        if (connector == null) {
            throw invalid("connector.class", "is not set; name Debezium's connector, such as " + POSTGRESQL);
        }
        if (!ClassUtils.isPresent(connector, null)) {
            throw invalid(
                    "connector.class",
                    "is '" + connector
                            + "', which is not on the class path; add its jar, such as io.debezium:debezium-connector-postgres");
        }
    }

    private void check(Rule rule, Map<String, String> given) {
        String value = given.get(rule.property());
        if (value != null
                && !rule.allowed()
                        .containsAll(
                                List.of(value.trim().toLowerCase(Locale.ROOT).split("\\s*,\\s*", -1)))) {
            String remedy = rule.allowed().isEmpty() ? "remove it" : "use " + String.join(" or ", rule.allowed());
            throw invalid(rule.property(), "is '" + value + "', but " + rule.reason() + "; " + remedy);
        }
    }

    private void addPostgresDefaults(Map<String, String> given) {
        values.putAll(POSTGRESQL_DEFAULTS);
        values.put("slot.name", "nats_" + source.replace('-', '_'));
        values.put("publication.name", values.get("slot.name"));
        if (!given.containsKey("message.prefix.include.list")) {
            values.put("message.prefix.exclude.list", ".*");
        }
        values.put("post.processors.large-values.type", LargeValues.class.getName());
    }

    private void checkHeartbeat() {
        String interval = get("heartbeat.interval.ms");
        if (!interval.matches(isPostgres() ? "[1-9]\\d{0,8}" : "\\d{1,9}")) {
            throw invalid(
                    "heartbeat.interval.ms",
                    "is '" + interval
                            + "', but must be a positive number: heartbeats advance the position while the tables do not change");
        }
    }

    private IllegalArgumentException invalid(String property, String what) {
        return SourceSettings.invalid(source, "properties." + property, what);
    }

    boolean isPostgres() {
        return get("connector.class").equals(POSTGRESQL);
    }

    /** Whether the source creates the publication, and not Debezium. */
    boolean hasDefaultPublication() {
        return hasDefaultPublication;
    }

    /** Whether the application has chosen not to publish the operation with this letter. */
    boolean skips(String operation) {
        return List.of(get("skipped.operations").trim().split("\\s*,\\s*", -1)).contains(operation);
    }

    /** False if the application has chosen to leave existing rows out of the stream. */
    boolean snapshotsAllRows() {
        return !get("snapshot.mode").trim().equalsIgnoreCase("no_data")
                && get("snapshot.include.collection.list").isBlank()
                && get("snapshot.select.statement.overrides").isBlank();
    }

    Duration heartbeatInterval() {
        return Duration.ofMillis(Long.parseLong(get("heartbeat.interval.ms")));
    }

    /** Empty if it is not set. */
    String get(String property) {
        return values.getOrDefault(property, "");
    }

    Properties toProperties() {
        Properties properties = new Properties();
        properties.putAll(values);
        return properties;
    }
}
