package dev.natsbroker.app.migrate;

import dev.natsbroker.broker.jetstream.engine.MigrationStep;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An old consumer, and where it continues in the new system. What the old server does not reveal is decided for redelivery.
 *
 * @param info its info, which counts the pending messages but does not name them
 * @param state its whole state from a snapshot, or null
 */
record ConsumerDetails(JsonNode info, @Nullable JsonNode state) {

    /** The deliver subject of a source's consumer until the new source sets its own. The old one could be reached over a leaf node. */
    private static final String UNCLAIMED = "$JS.S.migrated";

    /** A consumer that holds all messages of an interest stream for a mirror or source of the stream {@code owner}. */
    static ConsumerDetails holdingFor(String owner, String domain) {
        String name = "MIGRATE_" + ShortHash.of(owner);
        ObjectNode info = ApiClient.object().put("name", name);
        info.putObject("config")
                .put("durable_name", name)
                .put("deliver_subject", UNCLAIMED)
                .put("deliver_policy", "all")
                .put("ack_policy", "explicit")
                .put("replay_policy", "instant")
                .putObject("metadata")
                .put("_nats.src.stream", owner)
                .put("_nats.src.domain", domain);
        return new ConsumerDetails(info, null);
    }

    String name() {
        return info.path("name").asString();
    }

    boolean isDirect() {
        return setting("direct").asBoolean(false);
    }

    boolean hasPending() {
        return info.path("num_ack_pending").asLong(0) > 0;
    }

    boolean isSettled() {
        return !hasPending() && !mayHaveExhausted();
    }

    /** Whether there may be messages that have used up their deliveries without an ack. */
    private boolean mayHaveExhausted() {
        long max = setting("max_deliver").asLong(0);
        return max == 1 || max > 1 && info.path("num_redelivered").asLong(0) > 0;
    }

    /** The consumers of mirrors and sources go on, because their streams catch up before they are switched. */
    boolean needsPause() {
        return setting("durable_name").isString() && !info.path("paused").asBoolean(false) && !feedsStream();
    }

    /** Whether it belongs to a mirror or source, which ignores what it has already stored. */
    boolean feedsStream() {
        return setting("ack_policy").asString("").equals("flow_control");
    }

    /** Whether the server has created it for a mirror or source of that stream in that domain. */
    boolean isOwnedBy(String stream, String domain) {
        JsonNode metadata = setting("metadata");
        return Set.of("_nats.src.", "_nats.mirror.").stream()
                .anyMatch(kind -> metadata.path(kind + "stream").asString("").equals(stream)
                        && metadata.path(kind + "domain").asString("").equals(domain));
    }

    /** Whether it was moved for a mirror or source that has not connected to it. */
    boolean isUnclaimed() {
        return setting("deliver_subject").asString("").equals(UNCLAIMED);
    }

    boolean isPausedByMigration() {
        return setting("pause_until").asString("").equals(OldConsumers.PAUSED_UNTIL);
    }

    /** Whether it continues exactly where it was. */
    boolean isExact(StreamDetails stream) {
        return state != null
                || feedsStream()
                || !hasPending() && position(stream) >= Math.min(delivered("stream_seq"), stream.last());
    }

    /** The sequence after which it continues without a state. */
    private long position(StreamDetails stream) {
        StreamSettings settings = new StreamSettings(stream.config());
        long position = hasPending() ? info.path("ack_floor").path("stream_seq").asLong(0) : delivered("stream_seq");
        // An interest stream would drop exhausted messages that seem acknowledged. A replicated work queue removes
        // messages some time after their acks, and would keep those for ever.
        if (settings.hasRetention("interest") && mayHaveExhausted()
                || settings.hasRetention("workqueue")
                        && stream.json().path("cluster").has("replicas")) {
            return Math.min(position, Math.max(0, stream.first() - 1));
        }
        return position;
    }

    /**
     * The consumer for a copy of {@code stream}.
     *
     * @param inheritsReplicas whether its own number of replicas is dropped
     */
    MigrationStep.CopiedConsumer copy(StreamDetails stream, boolean inheritsReplicas) {
        ObjectNode archive = ApiClient.object().set("config", config(inheritsReplicas));
        if (state != null) {
            return new MigrationStep.CopiedConsumer(archive.set("state", state).toString(), 0);
        }
        // Before the first ack the floor may be 0 instead of the start, which is at most one message per delivery back.
        boolean lacksStart = hasPending()
                && position(stream) == 0
                && !Set.of("all", "last_per_subject")
                        .contains(setting("deliver_policy").asString(""));
        ObjectNode pair = ApiClient.object()
                .put("consumer_seq", delivered("consumer_seq"))
                .put("stream_seq", lacksStart ? delivered("stream_seq") : position(stream));
        archive.putObject("state").set("delivered", pair).set("ack_floor", pair);
        return new MigrationStep.CopiedConsumer(archive.toString(), lacksStart ? delivered("consumer_seq") : 0);
    }

    private ObjectNode config(boolean inheritsReplicas) {
        ObjectNode config = ((ObjectNode) info.path("config")).deepCopy().put("name", name());
        if (isPausedByMigration()) {
            config.remove("pause_until");
        }
        if (setting("sourcing").asBoolean(false)) {
            config.put("deliver_subject", UNCLAIMED);
        }
        return inheritsReplicas ? config.put("num_replicas", 0) : config;
    }

    private long delivered(String member) {
        return info.path("delivered").path(member).asLong(0);
    }

    private JsonNode setting(String name) {
        return info.path("config").path(name);
    }
}
