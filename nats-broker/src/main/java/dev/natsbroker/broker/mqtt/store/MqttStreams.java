package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.MqttKeys;
import dev.natsbroker.broker.jetstream.model.MqttAssets;
import dev.natsbroker.broker.jetstream.model.QueueLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Creates the streams of an account, and enables what those of nats-server lack. Their limits and replicas are then the operator's. */
public final class MqttStreams {

    static final String SESSIONS = MqttAssets.SESSIONS;
    public static final String MESSAGES = MqttAssets.MESSAGES;
    public static final String RETAINED = "$MQTT_rmsgs";
    static final String MESSAGE_PREFIX = "$MQTT.msgs.";
    public static final String RETAINED_PREFIX = "$MQTT.rmsgs.";

    /** How long a device has to repeat a QoS 2 message that was stored just before its server failed. */
    private static final Duration DUPLICATE_WINDOW = Duration.ofDays(1);

    private static final int REPLICAS_MAX = 3;

    /** Gives each message its own subject, in a stream of retained messages that has no limit for each subject. */
    public interface RetainedUpgrade {
        CompletableFuture<?> run(StoreClient store);
    }

    private final MqttLoop loop;
    private final StoreClient store;
    private final StoreDomain domain;
    private final RetainedUpgrade retainedUpgrade;
    private @Nullable CompletableFuture<Void> check;

    /** The limits that this loop has last given to the stream of messages, or is giving to it. */
    private @Nullable QueueLimits appliedLimits;

    /** A cluster takes seconds to reject a placement, so the streams of one check do not each try it. */
    private int lastReplicas;

    MqttStreams(MqttLoop loop, StoreClient store, StoreDomain domain, RetainedUpgrade retainedUpgrade) {
        this.loop = loop;
        this.store = store;
        this.domain = domain;
        this.retainedUpgrade = retainedUpgrade;
    }

    /** Completes when the streams exist. */
    public CompletableFuture<Void> ready() {
        if (check == null || check.isCompletedExceptionally()) {
            lastReplicas = REPLICAS_MAX;
            check = Stages.forEach(configurations(), this::ensure);
        }
        return check;
    }

    /** A stream may have been deleted. */
    void checkAgain() {
        if (check != null && check.isDone() && !check.isCompletedExceptionally()) {
            check = null;
            ready();
        }
    }

    /** A stream was deleted. It is created when it is needed, so that an operator can restore a backup first. */
    void invalidate() {
        check = null;
        appliedLimits = null;
    }

    /**
     * Gives the stream of messages this server's limits of queues, once after the start and once after each change. So of two servers with
     * different limits, the one that was started or reloaded last prevails.
     */
    public CompletableFuture<Void> applyQueueLimits() {
        QueueLimits wanted = queueLimits();
        if (wanted.equals(appliedLimits)) {
            return Stages.done();
        }
        appliedLimits = wanted;
        return store.call("STREAM.INFO." + MESSAGES, null)
                .thenCompose(info -> {
                    ObjectNode existing = (ObjectNode) info.path("config");
                    ObjectNode limited = withQueueLimits(existing.deepCopy());
                    return limited.equals(existing) ? Stages.done() : write("UPDATE", limited);
                })
                .whenComplete((applied, failure) -> {
                    if (failure != null && !StoreException.is(failure, StoreException.Kind.REJECTED)) {
                        appliedLimits = null;
                    }
                });
    }

    private QueueLimits queueLimits() {
        BrokerOptions options = loop.options();
        return QueueLimits.of(
                options.get(MqttKeys.MAX_QUEUED_MESSAGES),
                options.get(MqttKeys.MAX_QUEUED_BYTES),
                options.get(MqttKeys.MAX_QUEUED_AGE));
    }

    /** The defaults need no metadata, so that the stream of an earlier release needs no update. */
    private ObjectNode withQueueLimits(ObjectNode config) {
        Map<String, String> metadata = new HashMap<>();
        config.path("metadata").forEachEntry((key, value) -> metadata.put(key, value.asString()));
        if (config.path("name").asString().equals(MESSAGES)
                && !QueueLimits.of(metadata).equals(queueLimits())) {
            queueLimits().toMetadata().forEach(config.withObjectProperty("metadata")::put);
        }
        return config;
    }

    /** The stream of sessions is last, because other servers take it as the sign that the account uses MQTT. */
    private List<ObjectNode> configurations() {
        return List.of(
                configuration(MESSAGES, MESSAGE_PREFIX)
                        .put("retention", "interest")
                        .put("discard", "new")
                        .put("duplicate_window", DUPLICATE_WINDOW.toNanos()),
                configuration(RETAINED, RETAINED_PREFIX)
                        .put("max_msgs_per_subject", 1)
                        .put("discard", "new")
                        .put("max_msgs", loop.options().mqtt().maxRetainedMessages()),
                configuration(SESSIONS, domain.sessionPrefix()).put("max_msgs_per_subject", 1));
    }

    private ObjectNode configuration(String name, String prefix) {
        ObjectNode config = withFeatures(JsonNodeFactory.instance.objectNode())
                .put("name", name)
                .put("storage", "file");
        config.putArray("subjects").add(prefix + '>');
        return config;
    }

    private static ObjectNode withFeatures(ObjectNode config) {
        return config.put("allow_direct", true).put("allow_msg_ttl", true);
    }

    /** A route may be a seed, and the size of a hub is unknown, so this begins with the most replicas and accepts no fewer than there are routes. */
    private CompletableFuture<Void> create(ObjectNode config) {
        BrokerOptions options = loop.options();
        int configured = options.mqtt().streamReplicas();
        if (configured > 0) {
            return create(config, configured, configured);
        }
        return create(
                config,
                options.hasOtherServers() ? lastReplicas : 1,
                Math.max(1, options.cluster().routes().size()));
    }

    private CompletableFuture<Void> create(ObjectNode config, int replicas, int replicasMin) {
        lastReplicas = replicas;
        CompletableFuture<Void> created =
                write("CREATE", withQueueLimits(config).put("num_replicas", replicas));
        return replicas <= replicasMin
                ? created
                : created.exceptionallyCompose(StoreException.on(
                        StoreException.Kind.REJECTED, () -> create(config, replicas - 1, replicasMin)));
    }

    private CompletableFuture<Void> ensure(ObjectNode wanted) {
        return store.probe("STREAM.INFO." + wanted.path("name").asString())
                .thenCompose(info -> upgrade(
                        (ObjectNode) info.path("config"),
                        info.at("/state/messages").asLong(),
                        wanted))
                .exceptionallyCompose(StoreException.on(StoreException.Kind.NOT_FOUND, () -> create(wanted)))
                .exceptionallyCompose(StoreException.on(StoreException.Kind.CONFLICT, Stages::done));
    }

    private CompletableFuture<Void> upgrade(ObjectNode existing, long messages, ObjectNode wanted) {
        ObjectNode upgraded = withFeatures(existing.deepCopy());
        if (existing.path("name").asString().equals(RETAINED)
                && existing.path("max_msgs_per_subject").asLong() <= 0) {
            // The limit comes last: it would remove the messages that still share a subject, and it marks the move as
            // complete.
            return write("UPDATE", upgraded.set("subjects", wanted.path("subjects")))
                    .thenCompose(updated -> retainedUpgrade.run(store))
                    .thenCompose(moved ->
                            write("UPDATE", limit(upgraded, messages, wanted).put("max_msgs_per_subject", 1)));
        }
        if (upgraded.equals(existing)) {
            return Stages.done();
        }
        limit(upgraded, messages, wanted);
        if (wanted.has("duplicate_window")) {
            upgraded.set("duplicate_window", wanted.path("duplicate_window"));
        }
        return write("UPDATE", withQueueLimits(upgraded));
    }

    /** Gives a stream without limits those of a new one, unless that would remove messages. */
    private static ObjectNode limit(ObjectNode config, long messages, ObjectNode wanted) {
        if (wanted.has("discard")
                && config.path("max_msgs").asLong() <= 0
                && config.path("max_bytes").asLong() <= 0) {
            config.set("discard", wanted.path("discard"));
            if (messages < wanted.path("max_msgs").asLong(0)) {
                config.set("max_msgs", wanted.path("max_msgs"));
            }
        }
        return config;
    }

    /** The server's limits or the stream's maximum age may not allow our duplicate window. */
    private CompletableFuture<Void> write(String action, ObjectNode config) {
        String endpoint = "STREAM." + action + '.' + config.path("name").asString();
        return store.call(endpoint, config)
                .exceptionallyCompose(StoreException.on(
                        StoreException.Kind.REJECTED,
                        () -> store.call(endpoint, config.deepCopy().without("duplicate_window"))))
                .thenAccept(info -> {});
    }
}
