package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates {@value Extensions#PARALLEL_KEYS}: the consumer's {@code max_ack_pending} of 1 counts for each message key, and this many
 * keys may have an unacknowledged message.
 *
 * <p>Design note: the setting relaxes an order instead of adding one. So a server that does not know it, such as nats-server,
 * is slower with such a consumer, but keeps the order.
 */
public final class ParallelKeys {
    private ParallelKeys() {}

    /** The number of keys of a stored configuration; 0 if it has none, or an invalid one that another server has accepted. */
    public static long inForce(ConsumerConfig config) {
        String keys = config.metadata().get(Extensions.PARALLEL_KEYS);
        return keys == null || objectionTo(keys, config) != null ? 0 : Long.parseLong(keys);
    }

    /** How many messages of all keys together may be unacknowledged; not positive for no limit. */
    public static long maxAckPendingOf(ConsumerConfig config) {
        long keys = inForce(config);
        return keys > 0 ? keys : config.maxAckPending();
    }

    static void check(ConsumerConfig config) {
        String keys = config.metadata().get(Extensions.PARALLEL_KEYS);
        String objection = keys == null ? null : objectionTo(keys, config);
        if (objection != null) {
            throw Extensions.rejection(Extensions.PARALLEL_KEYS, objection);
        }
    }

    private static @Nullable String objectionTo(String keys, ConsumerConfig config) {
        if (!Extensions.isPositive(keys)) {
            return Subjects.quote(keys) + " must be a positive whole number of at most 18 digits";
        }
        if (config.ackPolicy() != AckPolicy.EXPLICIT) {
            return "the ack policy must be explicit";
        }
        if (config.maxAckPending() != 1) {
            return "max_ack_pending is " + config.maxAckPending()
                    + ", but counts for each key and must be 1; for more messages at a time, raise this setting";
        }
        return SubjectLimitRules.inForce(config).isEmpty()
                ? null
                : "the consumer also has max_ack_pending_per_subject; set one of them";
    }

    /** Lowers the number to a limit on {@code max_ack_pending}, which a client cannot always find out; not positive for no limit. */
    static ConsumerConfig within(long limit, ConsumerConfig config) {
        if (limit <= 0 || inForce(config) <= limit) {
            return config;
        }
        Map<String, String> metadata = new TreeMap<>(config.metadata());
        metadata.put(Extensions.PARALLEL_KEYS, Long.toString(limit));
        return config.toBuilder().metadata(metadata).build();
    }
}
