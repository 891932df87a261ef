package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.events.AdvisoryPublisher;
import dev.natsbroker.broker.events.AssetAction;
import dev.natsbroker.broker.events.ConsumerPaused;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.json.GoTime;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Publishes the advisories of a consumer. Nothing is built while there is no subscriber. Owned by the lane. */
final class ConsumerAdvisories {
    /** A consumer advisory, with the writer of the fields that follow the common ones. */
    private record Event(String subject, String type, Consumer<JsonGenerator> fields) implements Advisory {
        @Override
        public void writeFields(JsonGenerator json) {
            fields.accept(json);
        }
    }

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
        publish(Topic.DEFERRED_LIMIT, json -> {
            writeNames(json);
            json.writeNumberProperty("num_deferred", deferred);
        });
    }

    void pinned(String group, String pin) {
        publish(Topic.PINNED, json -> {
            writeGroup(json, group);
            json.writeStringProperty("pinned_id", pin);
        });
    }

    void unpinned(String group, String reason) {
        publish(Topic.UNPINNED, json -> {
            writeGroup(json, group);
            json.writeStringProperty("reason", reason);
        });
    }

    private void writeGroup(JsonGenerator json, String group) {
        json.writeStringProperty("account", context.host.account());
        writeNames(json);
        json.writeStringProperty("group", group);
    }

    void naked(long consumerSequence, long sequence, long deliveries) {
        if (isWanted(Topic.NAKED)) {
            publish(Topic.NAKED, json -> writeMessage(json, consumerSequence, sequence, deliveries));
        }
    }

    void terminated(long consumerSequence, long sequence, long deliveries, String reason) {
        if (isWanted(Topic.TERMINATED)) {
            publish(Topic.TERMINATED, json -> {
                writeMessage(json, consumerSequence, sequence, deliveries);
                if (!reason.isEmpty()) {
                    json.writeStringProperty("reason", reason);
                }
            });
        }
    }

    void maxDeliveries(long sequence, long deliveries) {
        if (isWanted(Topic.MAX_DELIVERIES)) {
            publish(Topic.MAX_DELIVERIES, json -> {
                writeNames(json);
                json.writeNumberProperty("stream_seq", sequence);
                json.writeNumberProperty("deliveries", deliveries);
            });
        }
    }

    /** Publishes the metric of a sampled ack, received {@code ackNanos} after the delivery. */
    void acknowledged(long consumerSequence, long sequence, long ackNanos, long deliveries) {
        if (isWanted(Topic.ACKNOWLEDGED)) {
            publish(Topic.ACKNOWLEDGED, json -> {
                writeNames(json);
                json.writeNumberProperty("consumer_seq", consumerSequence);
                json.writeNumberProperty("stream_seq", sequence);
                json.writeNumberProperty("ack_time", ackNanos);
                json.writeNumberProperty("deliveries", deliveries);
            });
        }
    }

    private void writeMessage(JsonGenerator json, long consumerSequence, long sequence, long deliveries) {
        writeNames(json);
        json.writeNumberProperty("consumer_seq", consumerSequence);
        json.writeNumberProperty("stream_seq", sequence);
        json.writeNumberProperty("deliveries", deliveries);
    }

    private void writeNames(JsonGenerator json) {
        json.writeStringProperty("stream", context.streamName);
        json.writeStringProperty("consumer", context.name);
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

    private void publish(Topic topic, Consumer<JsonGenerator> fields) {
        publish(new Event(subjectOf(topic), topic.type, fields));
    }

    private void publish(Advisory advisory) {
        StreamHost host = context.host;
        new AdvisoryPublisher(host.publisher(), host.outbound(), context.clock, context.nuid::next, host.domain())
                .publish(advisory);
    }
}
