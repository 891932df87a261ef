package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.listener.jetstream.consumer.KeyOrder;
import dev.natsbroker.spring.listener.jetstream.consumer.ListenerConsumer;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.ReplayPolicy;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The consumer settings of a listener. Null values use the server's default when the consumer is created, and are not compared with an
 * existing consumer.
 *
 * @param stream name of the stream
 * @param consumer durable name; null only for {@link DeliveryMode#ORDERED}
 * @param mode how messages are delivered
 * @param filterSubjects the filter subjects; empty for the whole stream
 * @param deliverPolicy where a new consumer starts
 * @param startSequence stream sequence for {@link DeliverPolicy#ByStartSequence}
 * @param startTime time for {@link DeliverPolicy#ByStartTime}
 * @param ackWait time after which the server redelivers an unacknowledged message
 * @param maxAckPending maximum number of unacknowledged messages
 * @param maxDeliver maximum number of deliveries of a message, after which the listener dead-letters it
 * @param headersOnly whether messages are delivered without their payload
 * @param replayPolicy whether messages are replayed instantly or at their original rate
 * @param deliverGroup queue group for {@link DeliveryMode#PUSH}; null for the consumer's name
 * @param description a human-readable description
 * @param provision how the consumer is provisioned
 * @param inactiveThreshold how long the server retains an inactive consumer; null for no limit
 * @param orderByToken position of the subject token, from 1, whose messages are delivered one at a time for each value; null for none
 * @param orderByKey whether the messages of each key are delivered one at a time; {@code maxAckPending} then limits the keys
 * @since 0.1.0
 */
public record ConsumerSettings(
        String stream,
        @Nullable String consumer,
        DeliveryMode mode,
        List<String> filterSubjects,
        @Nullable DeliverPolicy deliverPolicy,
        @Nullable Long startSequence,
        @Nullable ZonedDateTime startTime,
        @Nullable Duration ackWait,
        @Nullable Integer maxAckPending,
        @Nullable Integer maxDeliver,
        @Nullable Boolean headersOnly,
        @Nullable ReplayPolicy replayPolicy,
        @Nullable String deliverGroup,
        @Nullable String description,
        Provision provision,
        @Nullable Duration inactiveThreshold,
        @Nullable Integer orderByToken,
        boolean orderByKey) {
    /** Validates that the settings are consistent. */
    public ConsumerSettings {
        filterSubjects = List.copyOf(filterSubjects);
        if (stream.isBlank()) {
            throw new IllegalArgumentException("A JetStream listener needs the name of its stream");
        }
        if (mode != DeliveryMode.ORDERED && (consumer == null || consumer.isBlank())) {
            throw new IllegalArgumentException("A listener on stream '" + stream + "' with mode " + mode
                    + " needs the durable name of its consumer; only mode ORDERED needs none");
        }
        requireName("stream", stream);
        if (consumer != null) {
            requireName("consumer", consumer);
        }
        if ((deliverPolicy == DeliverPolicy.ByStartSequence) != (startSequence != null)) {
            throw new IllegalArgumentException("Start sequence is " + startSequence + " and deliver policy "
                    + deliverPolicy + ": a sequence goes with ByStartSequence, and only with it");
        }
        if ((deliverPolicy == DeliverPolicy.ByStartTime) != (startTime != null)) {
            throw new IllegalArgumentException("Start time is " + startTime + " and deliver policy " + deliverPolicy
                    + ": a time goes with ByStartTime, and only with it");
        }
        if (orderByToken != null) {
            KeyOrder.of(filterSubjects, orderByToken); // fails if the subjects have no such key
        }
        if (orderByToken != null && orderByKey) {
            throw new IllegalArgumentException("A listener on stream '" + stream + "' is ordered by token "
                    + orderByToken + " and by the message key; choose one of them");
        }
    }

    /** The API subjects contain the names, so a request with an invalid name (ADR-6) would get no response. */
    private static void requireName(String what, String name) {
        boolean fine = name.chars().allMatch(c -> c > ' ' && c != 127 && ".*>/\\".indexOf(c) < 0);
        if (!fine) {
            throw new IllegalArgumentException("A listener cannot have '" + name + "' as the name of its " + what
                    + ": names have no '.', '*', '>', '/', '\\' and spaces");
        }
    }

    /** A builder for a consumer of {@code stream} with this durable name. */
    public static Builder builder(String stream, @Nullable String consumer) {
        return new Builder(stream, consumer);
    }

    /**
     * These settings for one partition of the stream.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public ConsumerSettings on(String partition) {
        return new ConsumerSettings(
                partition,
                consumer,
                mode,
                filterSubjects,
                deliverPolicy,
                startSequence,
                startTime,
                ackWait,
                maxAckPending,
                maxDeliver,
                headersOnly,
                replayPolicy,
                deliverGroup,
                description,
                provision,
                inactiveThreshold,
                orderByToken,
                orderByKey);
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    public ListenerConsumer declared(AckPolicy ackPolicy) {
        return new ListenerConsumer(
                stream,
                consumer,
                mode == DeliveryMode.PUSH,
                ackPolicy,
                filterSubjects,
                deliverPolicy,
                startSequence,
                startTime,
                ackWait,
                maxAckPending,
                maxDeliver,
                headersOnly,
                replayPolicy,
                deliverGroup,
                description,
                provision,
                inactiveThreshold,
                orderByToken,
                orderByKey);
    }

    /**
     * Returns a human-readable description of the consumer.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public String describe() {
        return (consumer == null ? "ordered consumer" : "consumer '" + consumer + "'") + " of stream '" + stream + "'";
    }

    /**
     * Which messages an ordered consumer delivers.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public ConsumerConfiguration selection() {
        return ConsumerConfiguration.builder()
                .filterSubjects(filterSubjects.isEmpty() ? List.of(">") : filterSubjects)
                .headersOnly(headersOnly)
                .replayPolicy(replayPolicy)
                .deliverPolicy(deliverPolicy)
                .startSequence(startSequence)
                .startTime(startTime)
                .build();
    }

    /** Builder for consumer settings; unset values use the server's defaults. Not thread-safe. */
    public static final class Builder {
        private final String stream;
        private final @Nullable String consumer;
        private DeliveryMode mode = DeliveryMode.PULL;
        private List<String> filterSubjects = List.of();
        private @Nullable DeliverPolicy deliverPolicy;
        private @Nullable Long startSequence;
        private @Nullable ZonedDateTime startTime;
        private @Nullable Duration ackWait;
        private @Nullable Integer maxAckPending;
        private @Nullable Integer maxDeliver;
        private @Nullable Boolean headersOnly;
        private @Nullable ReplayPolicy replayPolicy;
        private @Nullable String deliverGroup;
        private @Nullable String description;
        private Provision provision = Provision.CREATE;
        private @Nullable Duration inactiveThreshold;
        private @Nullable Integer orderByToken;
        private boolean orderByKey;

        private Builder(String stream, @Nullable String consumer) {
            this.stream = stream;
            this.consumer = consumer;
        }

        /** How messages are delivered; {@link DeliveryMode#PULL} if not set. */
        public Builder mode(DeliveryMode value) {
            this.mode = value;
            return this;
        }

        /** Sets the filter subjects. */
        public Builder filterSubjects(String... values) {
            this.filterSubjects = List.of(values);
            return this;
        }

        /** Where a new consumer starts: all, last, new, last per subject. */
        public Builder deliverPolicy(DeliverPolicy value) {
            this.deliverPolicy = value;
            return this;
        }

        /** A new consumer starts at this stream sequence. */
        public Builder startSequence(long value) {
            this.deliverPolicy = DeliverPolicy.ByStartSequence;
            this.startSequence = value;
            return this;
        }

        /** A new consumer starts at this time. */
        public Builder startTime(ZonedDateTime value) {
            this.deliverPolicy = DeliverPolicy.ByStartTime;
            this.startTime = value;
            return this;
        }

        /** Sets the time after which the server redelivers an unacknowledged message. */
        public Builder ackWait(@Nullable Duration value) {
            this.ackWait = value;
            return this;
        }

        /** Sets the maximum number of unacknowledged messages. */
        public Builder maxAckPending(@Nullable Integer value) {
            this.maxAckPending = value;
            return this;
        }

        /** Sets the maximum number of deliveries of a message. */
        public Builder maxDeliver(@Nullable Integer value) {
            this.maxDeliver = value;
            return this;
        }

        /** Sets whether messages are delivered without their payload. */
        public Builder headersOnly(@Nullable Boolean value) {
            this.headersOnly = value;
            return this;
        }

        /** Sets whether messages are replayed instantly or at their original rate. */
        public Builder replayPolicy(@Nullable ReplayPolicy value) {
            this.replayPolicy = value;
            return this;
        }

        /** Queue group for {@link DeliveryMode#PUSH}. */
        public Builder deliverGroup(@Nullable String value) {
            this.deliverGroup = value;
            return this;
        }

        /** Sets a human-readable description. */
        public Builder description(@Nullable String value) {
            this.description = value;
            return this;
        }

        /** Sets how the consumer is provisioned; {@link Provision#CREATE} if not set. */
        public Builder provision(Provision value) {
            this.provision = value;
            return this;
        }

        /** Sets how long the server retains an inactive consumer; no limit if not set. */
        public Builder inactiveThreshold(@Nullable Duration value) {
            this.inactiveThreshold = value;
            return this;
        }

        /** Orders the messages that have the same token at this position of their subject, from 1. The server must support it. */
        public Builder orderByToken(@Nullable Integer value) {
            this.orderByToken = value;
            return this;
        }

        /**
         * Orders the messages that have the same key; that of a message without one is its subject. Works with every server.
         *
         * @since 0.5.0
         */
        public Builder orderByKey(boolean value) {
            this.orderByKey = value;
            return this;
        }

        /** Builds the settings. */
        public ConsumerSettings build() {
            return new ConsumerSettings(
                    stream,
                    consumer,
                    mode,
                    filterSubjects,
                    deliverPolicy,
                    startSequence,
                    startTime,
                    ackWait,
                    maxAckPending,
                    maxDeliver,
                    headersOnly,
                    replayPolicy,
                    deliverGroup,
                    description,
                    provision,
                    inactiveThreshold,
                    orderByToken,
                    orderByKey);
        }
    }
}
