package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.support.StarterMetadata;
import dev.natsbroker.spring.topology.BrokerMetadata;
import dev.natsbroker.spring.topology.ConsumerMetadata;
import dev.natsbroker.spring.topology.Difference;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Maps listener settings to consumer configuration fields, using the server's field names. */
final class ConsumerFields {
    private ConsumerFields() {}

    /** Applies the listener's settings to {@code builder}, leaving other fields unchanged. */
    static void apply(ListenerConsumer wanted, ConsumerConfiguration.Builder builder) {
        if (wanted.consumer() != null) {
            builder.durable(wanted.consumer()).name(wanted.consumer());
        }
        builder.ackPolicy(wanted.ackPolicy());
        builder.filterSubjects(wanted.filterSubjects());
        if (wanted.deliverPolicy() != null) {
            builder.deliverPolicy(wanted.deliverPolicy());
            builder.startSequence(wanted.startSequence());
            builder.startTime(wanted.startTime());
        }
        if (wanted.ackWait() != null) {
            builder.ackWait(wanted.ackWait());
        }
        if (wanted.maxAckPending() != null) {
            builder.maxAckPending((long) wanted.maxAckPending());
        }
        if (wanted.maxDeliver() != null) {
            builder.maxDeliver((long) wanted.maxDeliver());
        }
        if (wanted.headersOnly() != null) {
            builder.headersOnly(wanted.headersOnly());
        }
        if (wanted.replayPolicy() != null) {
            builder.replayPolicy(wanted.replayPolicy());
        }
        if (wanted.description() != null) {
            builder.description(wanted.description());
        }
        if (wanted.inactiveThreshold() != null) {
            builder.inactiveThreshold(wanted.inactiveThreshold());
        }
        if (wanted.isPush()) {
            builder.deliverGroup(deliverGroup(wanted));
        }
        applyOrder(wanted, builder);
        if (wanted.isOneAtATime() && wanted.provision().mayUpdate()) {
            builder.metadata(ConsumerMetadata.with(builder.build(), StarterMetadata.ONE_AT_A_TIME.key(), "true")
                    .getMetadata());
        }
    }

    /** Removes the order that only other releases have asked for. */
    static ConsumerConfiguration withoutOtherOrder(ListenerConsumer wanted, ConsumerConfiguration existing) {
        BrokerMetadata rule = BrokerMetadata.MAX_ACK_PENDING_PER_SUBJECT;
        ConsumerConfiguration rest = ConsumerMetadata.with(existing, StarterMetadata.ONE_AT_A_TIME.key(), null);
        if (KeyOrder.parse(rule.configured(rest.getMetadata())) != null) {
            rest = ConsumerMetadata.with(rest, rule.key(), null);
        }
        if (!wanted.orderByKey() && BrokerMetadata.PARALLEL_KEYS.configured(rest.getMetadata()) != null) {
            return ConsumerConfiguration.builder(rest)
                    .maxAckPending(MessageKeyOrder.maxAckPendingOf(rest))
                    .metadata(BrokerMetadata.PARALLEL_KEYS.without(rest.getMetadata()))
                    .build();
        }
        return rest;
    }

    /** Whether the consumer cannot keep both its present order and the wanted one. */
    static boolean hasOtherOrder(ListenerConsumer wanted, ConsumerConfiguration existing) {
        KeyOrder present =
                KeyOrder.parse(BrokerMetadata.MAX_ACK_PENDING_PER_SUBJECT.configured(existing.getMetadata()));
        KeyOrder own = KeyOrder.of(wanted);
        if (own == null) {
            return wanted.orderByKey() && present != null;
        }
        return present == null
                ? BrokerMetadata.PARALLEL_KEYS.configured(existing.getMetadata()) != null
                : own.and(present) == null;
    }

    /** A consumer has one kind of order, and {@link MessageKeyOrder} changes the meaning of {@code max_ack_pending}. */
    private static void applyOrder(ListenerConsumer wanted, ConsumerConfiguration.Builder builder) {
        ConsumerConfiguration before = builder.build();
        Map<String, String> metadata = before.getMetadata();
        if (wanted.orderByKey()) {
            builder.maxAckPending(1).metadata(BrokerMetadata.MAX_ACK_PENDING_PER_SUBJECT.without(metadata));
            return;
        }
        if (contradictsParallelKeys(wanted, before)) {
            if (wanted.maxAckPending() == null) {
                builder.maxAckPending(MessageKeyOrder.maxAckPendingOf(before));
            }
            metadata = BrokerMetadata.PARALLEL_KEYS.without(metadata);
            builder.metadata(metadata);
        }
        KeyOrder order = KeyOrder.of(wanted);
        if (order != null) {
            builder.metadata(order.addTo(metadata));
        }
    }

    /** With {@code maxAckPending = 1}, for example, a listener asks for the order of all messages. */
    private static boolean contradictsParallelKeys(ListenerConsumer wanted, ConsumerConfiguration existing) {
        return BrokerMetadata.PARALLEL_KEYS.configured(existing.getMetadata()) != null
                && !wanted.orderByKey()
                && (wanted.maxAckPending() != null || wanted.orderByToken() != null);
    }

    static @Nullable String deliverGroup(ListenerConsumer wanted) {
        return wanted.deliverGroup() != null ? wanted.deliverGroup() : wanted.consumer();
    }

    /** Returns the fields of an existing consumer that differ from the listener's settings. */
    static List<Difference> differences(ListenerConsumer wanted, ConsumerConfiguration existing) {
        Differences found = new Differences();
        boolean push = existing.getDeliverSubject() != null;
        found.check("mode", push ? "push" : "pull", wanted.isPush() ? "push" : "pull");
        found.check("ack_policy", existing.getAckPolicy(), wanted.ackPolicy());
        found.check("filter_subjects", subjects(existing.getFilterSubjects()), subjects(wanted.filterSubjects()));
        found.check("deliver_policy", existing.getDeliverPolicy(), wanted.deliverPolicy());
        found.check("opt_start_seq", existing.getStartSequence(), wanted.startSequence());
        found.check(
                "opt_start_time",
                existing.getStartTime() == null ? null : existing.getStartTime().toInstant(),
                wanted.startTime() == null ? null : wanted.startTime().toInstant());
        if (wanted.ackPolicy() != AckPolicy.None) {
            found.check("ack_wait", existing.getAckWait(), wanted.ackWait());
            if (wanted.orderByKey()) {
                found.check("max_ack_pending (of each key, for orderBy)", existing.getMaxAckPending(), 1L);
                String keys = BrokerMetadata.PARALLEL_KEYS.configured(existing.getMetadata());
                if (keys != null && wanted.maxAckPending() != null && wanted.maxAckPending() > 0) {
                    found.check(
                            BrokerMetadata.PARALLEL_KEYS.key(),
                            keys,
                            wanted.maxAckPending().toString());
                }
            } else {
                found.check("max_ack_pending", existing.getMaxAckPending(), asLong(wanted.maxAckPending()));
            }
        }
        found.check("max_deliver", existing.getMaxDeliver(), asLong(wanted.maxDeliver()));
        found.check("headers_only", existing.isHeadersOnly(), wanted.headersOnly());
        found.check("replay_policy", existing.getReplayPolicy(), wanted.replayPolicy());
        found.check("inactive_threshold", existing.getInactiveThreshold(), wanted.inactiveThreshold());
        if (push && wanted.isPush()) {
            found.check("deliver_group", existing.getDeliverGroup(), deliverGroup(wanted));
        }
        if (contradictsParallelKeys(wanted, existing)) {
            BrokerMetadata keys = BrokerMetadata.PARALLEL_KEYS;
            found.check(keys.key(), keys.configured(existing.getMetadata()), "not set");
        }
        KeyOrder order = KeyOrder.of(wanted);
        Difference inOrder = order == null ? null : order.differenceFrom(existing);
        if (inOrder != null) {
            found.list.add(inOrder);
        }
        return found.list;
    }

    private static @Nullable Long asLong(@Nullable Integer value) {
        return value == null ? null : Long.valueOf(value);
    }

    private static TreeSet<String> subjects(@Nullable List<String> subjects) {
        return subjects == null ? new TreeSet<>() : new TreeSet<>(subjects);
    }

    /** Collects differences; a desired value of null means unspecified. */
    private static final class Differences {
        private final List<Difference> list = new ArrayList<>();

        private void check(String field, @Nullable Object existing, @Nullable Object wanted) {
            if (wanted != null && !wanted.equals(existing)) {
                list.add(new Difference(field, String.valueOf(existing), wanted.toString()));
            }
        }
    }
}
