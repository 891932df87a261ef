package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.events.AdvisoryPublisher;
import dev.natsbroker.broker.events.AssetAction;
import dev.natsbroker.broker.events.ConsumerPaused;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.JsonObject;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Publishes the advisories of a consumer. Nothing is built while there is no subscriber. Owned by the lane. */
final class ConsumerAdvisories {
    /** A consumer advisory, with the members that follow the common ones. */
    private record Event(String subject, String type, JsonObject members) implements Advisory {}

    /** The kinds of advisories that have no type of their own. */
    private enum Topic {
        NAKED(SUBJECT + "MSG_NAKED", Advisory.TYPE_PREFIX + "nak"),
        TERMINATED(SUBJECT + "MSG_TERMINATED", Advisory.TYPE_PREFIX + "terminated"),
        MAX_DELIVERIES(SUBJECT + "MAX_DELIVERIES", Advisory.TYPE_PREFIX + "max_deliver"),
        ACKNOWLEDGED("$JS.EVENT.METRIC.CONSUMER.ACK", "io.nats.jetstream.metric.v1.consumer_ack"),
        DEFERRED_LIMIT(SUBJECT + "DEFERRED_LIMIT_REACHED", Advisory.TYPE_PREFIX + "consumer_deferred_limit_reached"),
        PINNED(SUBJECT + "PINNED", Advisory.TYPE_PREFIX + "consumer_group_pinned"),
        UNPINNED(SUBJECT + "UNPINNED", Advisory.TYPE_PREFIX + "consumer_group_unpinned");

        private final String subjectPrefix;
        private final String type;

        Topic(String subjectPrefix, String type) {
            this.subjectPrefix = subjectPrefix;
            this.type = type;
        }
    }

    private static final String SUBJECT = Advisory.PREFIX + "CONSUMER.";

    private final ConsumerContext context;
    /** The subjects that were looked up, so that a nak without a subscriber allocates nothing. */
    private @Nullable Map<Topic, byte[]> subjects;

    ConsumerAdvisories(ConsumerContext context) {
        this.context = context;
    }

    void created() {
        publish(AssetAction.ofConsumer(context.streamName, context.name, AssetAction.Action.CREATE));
    }

    void deleted() {
        publish(AssetAction.ofConsumer(context.streamName, context.name, AssetAction.Action.DELETE));
    }

    /** Publishes the pause advisory with the new deadline, or null for none. */
    void paused(@Nullable Instant until) {
        boolean isPaused = until != null && context.clock.now().isBefore(until);
        publish(new ConsumerPaused(context.streamName, context.name, isPaused, until == null ? GoTime.ZERO : until));
    }

    void deferredLimitReached(int deferred) {
        publish(Topic.DEFERRED_LIMIT, names().with("num_deferred", deferred));
    }

    void pinned(String group, String pin) {
        publish(Topic.PINNED, ofGroup(group).with("pinned_id", pin));
    }

    void unpinned(String group, String reason) {
        publish(Topic.UNPINNED, ofGroup(group).with("reason", reason));
    }

    private JsonObject ofGroup(String group) {
        return new JsonObject()
                .with("account", context.host.account())
                .inline(names())
                .with("group", group);
    }

    void naked(long consumerSequence, long sequence, long deliveries) {
        if (isWanted(Topic.NAKED)) {
            publish(Topic.NAKED, ofMessage(consumerSequence, sequence).with("deliveries", deliveries));
        }
    }

    void terminated(long consumerSequence, long sequence, long deliveries, String reason) {
        if (isWanted(Topic.TERMINATED)) {
            JsonObject message = ofMessage(consumerSequence, sequence);
            publish(Topic.TERMINATED, message.with("deliveries", deliveries).withNonEmpty("reason", reason));
        }
    }

    void maxDeliveries(long sequence, long deliveries) {
        if (isWanted(Topic.MAX_DELIVERIES)) {
            publish(Topic.MAX_DELIVERIES, names().with("stream_seq", sequence).with("deliveries", deliveries));
        }
    }

    /** Publishes the metric of a sampled ack, received {@code ackNanos} after the delivery. */
    void acknowledged(long consumerSequence, long sequence, long ackNanos, long deliveries) {
        if (isWanted(Topic.ACKNOWLEDGED)) {
            JsonObject message = ofMessage(consumerSequence, sequence);
            publish(Topic.ACKNOWLEDGED, message.with("ack_time", ackNanos).with("deliveries", deliveries));
        }
    }

    private JsonObject ofMessage(long consumerSequence, long sequence) {
        return names().with("consumer_seq", consumerSequence).with("stream_seq", sequence);
    }

    private JsonObject names() {
        return new JsonObject().with("stream", context.streamName).with("consumer", context.name);
    }

    private boolean isWanted(Topic topic) {
        Map<Topic, byte[]> known = subjects == null ? new EnumMap<>(Topic.class) : subjects;
        subjects = known;
        byte[] subject = known.get(topic);
        if (subject == null) {
            subject = AsciiBuffer.of(subjectOf(topic));
            known.put(topic, subject);
        }
        return context.host.publisher().hasInterest(subject, 0, subject.length);
    }

    private String subjectOf(Topic topic) {
        return topic.subjectPrefix + '.' + context.streamName + '.' + context.name;
    }

    private void publish(Topic topic, JsonObject members) {
        publish(new Event(subjectOf(topic), topic.type, members));
    }

    private void publish(Advisory advisory) {
        StreamHost host = context.host;
        new AdvisoryPublisher(host.publisher(), host.outbound(), context.clock, context.nuid::next, host.domain())
                .publish(advisory);
    }
}
