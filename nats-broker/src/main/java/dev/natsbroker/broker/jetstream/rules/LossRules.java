package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.model.MissCause;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tells the missed messages that an operator has to learn of from those that somebody has removed on purpose. */
public final class LossRules {

    /** Key-value buckets, object stores and MQTT. */
    private static final List<String> STATE_PREFIXES = List.of("KV_", "OBJ_", "$MQTT_");

    /** A consumer that waits longer for its clients is used like a durable one. */
    private static final long DISPOSABLE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private LossRules() {}

    /** Whether it is a loss that a consumer of this stream misses a message for this cause. */
    public static boolean isLoss(String stream, ConsumerConfig consumer, MissCause cause) {
        return switch (cause) {
            case MAX_MSGS, MAX_BYTES, MAX_DELIVER -> true;
            case MAX_AGE, MSG_TTL -> !holdsState(stream);
            case MAX_MSGS_PER_SUBJECT -> !holdsState(stream) && !readsLastValues(consumer);
            case ROLLUP, PURGE, DELETE -> false;
        };
    }

    private static boolean readsLastValues(ConsumerConfig consumer) {
        return consumer.deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT
                || isDisposable(consumer)
                || (consumer.ackPolicy() == AckPolicy.NONE && !consumer.direct());
    }

    /** Whether clients leave such a consumer behind when they stop, as they do with ordered and ephemeral ones. */
    public static boolean isDisposable(ConsumerConfig consumer) {
        long threshold = consumer.inactiveThresholdNanos();
        return !consumer.isDurable() && !consumer.direct() && threshold > 0 && threshold <= DISPOSABLE_NANOS_MAX;
    }

    /** Whether the values of a stream are meant to be overwritten and to expire, whoever has seen them. */
    public static boolean holdsState(String stream) {
        return STATE_PREFIXES.stream().anyMatch(stream::startsWith);
    }
}
