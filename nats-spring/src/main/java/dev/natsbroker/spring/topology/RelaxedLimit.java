package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.support.StarterMetadata;
import io.nats.client.api.ConsumerConfiguration;
import org.apiguardian.api.API;

/**
 * A limit of a consumer that is relaxed while messages wait for another release. The metadata keeps its proper value meanwhile.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public enum RelaxedLimit {
    /** Each time that a waiting message is returned counts as a delivery. */
    MAX_DELIVER(StarterMetadata.MAX_DELIVER, -1),

    /** Waiting messages are unacknowledged, and would soon hold up all others. */
    MAX_ACK_PENDING(StarterMetadata.MAX_ACK_PENDING, 100_000);

    private final StarterMetadata key;
    private final long relaxed;

    RelaxedLimit(StarterMetadata key, long relaxed) {
        this.key = key;
        this.relaxed = relaxed;
    }

    /** The value while it is relaxed. */
    public long relaxed() {
        return relaxed;
    }

    /** The configuration with the proper values of all limits. */
    public static ConsumerConfiguration restoreAll(ConsumerConfiguration consumer) {
        return MAX_DELIVER.restore(MAX_ACK_PENDING.restore(consumer));
    }

    /** False also if somebody has set the limit since. */
    public boolean isIn(ConsumerConfiguration consumer) {
        return valueIn(consumer) == relaxed
                && key.in(consumer.getMetadata(), "").matches("\\d{1,9}");
    }

    public ConsumerConfiguration relax(ConsumerConfiguration consumer) {
        long value = valueIn(consumer);
        return value <= 0 || value == relaxed
                ? consumer
                : set(ConsumerMetadata.with(consumer, key.key(), Long.toString(value)), relaxed);
    }

    private ConsumerConfiguration restore(ConsumerConfiguration consumer) {
        return isIn(consumer)
                ? set(
                        ConsumerMetadata.with(consumer, key.key(), null),
                        Long.parseLong(key.in(consumer.getMetadata(), "")))
                : consumer;
    }

    private long valueIn(ConsumerConfiguration consumer) {
        return this == MAX_DELIVER ? consumer.getMaxDeliver() : consumer.getMaxAckPending();
    }

    private ConsumerConfiguration set(ConsumerConfiguration consumer, long value) {
        ConsumerConfiguration.Builder builder = ConsumerConfiguration.builder(consumer);
        return (this == MAX_DELIVER ? builder.maxDeliver(value) : builder.maxAckPending(value)).build();
    }
}
