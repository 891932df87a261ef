package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;

/** Checks consumers against the limits of their stream and account. Called on the stream's lane. */
final class ConsumerChecks {
    private static final int NAME_LENGTH_MAX = 255;

    private ConsumerChecks() {}

    /** Fails if the name of a new consumer is too long. */
    static void requireValidLength(ConsumerConfig config) {
        if (config.durableName().getBytes(StandardCharsets.UTF_8).length > NAME_LENGTH_MAX) {
            throw JetStreamError.CONSUMER_NAME_TOO_LONG.toException(NAME_LENGTH_MAX);
        }
        // nats-server checks other names by trying to make a file of that name.
        if (config.name().getBytes(StandardCharsets.UTF_8).length > NAME_LENGTH_MAX && !config.memoryStorage()) {
            throw JetStreamError.CONSUMER_CREATE.toException("error creating store for consumer");
        }
    }

    /** Fails if the stream or the account has as many consumers as it may have. */
    static void requirePlace(ConsumerConfig config, StreamConsumers consumers, JetStreamAccount account) {
        if (config.direct() || config.sourcing()) {
            return;
        }
        long max = maxOf(consumers.stream().config(), account);
        long ofAccount =
                account.resources().consumersMax(consumers.stream().config().numReplicas());
        boolean isAccountFull = ofAccount >= 0 && account.resources().consumers() >= ofAccount;
        if (isAccountFull || max > 0 && consumers.count() >= max) {
            throw JetStreamError.MAXIMUM_CONSUMERS_LIMIT.toException();
        }
    }

    /** How many consumers a stream may have; not positive for any number. */
    static long maxOf(StreamConfig stream, JetStreamAccount account) {
        return stream.maxConsumers() > 0
                ? stream.maxConsumers()
                : account.context().options().limits().defaultMaxConsumers();
    }

    /** Fails if a new configuration of the stream has limits that its consumers violate. */
    static void requireFit(StreamConfig config, StreamConfig before, Collection<ConsumerEntry> consumers) {
        if (config.consumerLimits().equals(before.consumerLimits())) {
            return;
        }
        long pending = config.consumerLimits().maxAckPending();
        long inactive = config.consumerLimits().inactiveThresholdNanos();
        List<String> violators = consumers.stream()
                .filter(consumer -> pending > 0 && consumer.config().maxAckPending() > pending
                        || inactive > 0 && consumer.config().inactiveThresholdNanos() > inactive)
                .map(ConsumerEntry::name)
                .toList();
        if (!violators.isEmpty()) {
            throw JetStreamError.STREAM_UPDATE.toException(
                    "change to limits violates consumers: " + String.join(", ", violators));
        }
    }
}
