package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.jetstream.engine.limits.Tier;
import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.MqttAssets;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.ParallelKeys;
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
        // nats-server checks other names by trying to create a file of that name.
        if (config.name().getBytes(StandardCharsets.UTF_8).length > NAME_LENGTH_MAX && !config.memoryStorage()) {
            throw JetStreamError.CONSUMER_CREATE.toException("error creating store for consumer");
        }
    }

    /** The limits that apply to a consumer: those of the tier for its own replica count. Fails if the account has no such tier. */
    static JetStreamAccountOptions limitsOf(ConsumerConfig config, StreamConfig stream, JetStreamAccount account) {
        int replicas = isLimited(config) ? config.replicasIn(stream) : stream.numReplicas();
        Tier tier = Tier.of(account.resources().limits(), replicas);
        if (tier == null) {
            throw JetStreamError.NO_LIMITS.toException();
        }
        return tier.limits();
    }

    /** Fails if the stream has as many consumers as it, its account or the server allows. */
    static void requirePlace(
            ConsumerConfig config, Collection<ConsumerConfig> others, StreamConfig stream, JetStreamAccount account) {
        requirePlaceInTier(config, others, stream, account);
        if (!isLimited(config)) {
            return;
        }
        // Each MQTT session has a consumer, so only explicit limits apply to them.
        long max = stream.maxConsumers() > 0
                        || limitsOf(config, stream, account).maxConsumers() > 0
                        || stream.name().equals(MqttAssets.MESSAGES)
                ? stream.maxConsumers()
                : account.context().options().limits().defaultMaxConsumers();
        if (max > 0
                && others.size() >= max
                && others.stream().filter(ConsumerChecks::isLimited).count() >= max) {
            throw JetStreamError.MAXIMUM_CONSUMERS_LIMIT.toException();
        }
    }

    /** Fails if the stream has reached the account's consumer limit, which applies per stream. */
    static void requirePlaceInTier(
            ConsumerConfig config, Collection<ConsumerConfig> others, StreamConfig stream, JetStreamAccount account) {
        long max = limitsOf(config, stream, account).maxConsumers();
        if (!isLimited(config)) {
            requirePlaceForCopy(Math.max(max, stream.maxConsumers()), others, account);
            return;
        }
        if (max <= 0 || others.size() < max) {
            return;
        }
        boolean hasTiers = !account.resources().limits().tiers().isEmpty();
        long inTier = others.stream()
                .filter(other ->
                        isLimited(other) && (!hasTiers || other.replicasIn(stream) == config.replicasIn(stream)))
                .count();
        if (inTier >= max) {
            throw JetStreamError.MAXIMUM_CONSUMERS_LIMIT.toException();
        }
    }

    /**
     * A low {@code max_consumers} must not keep a stream from being mirrored, but any client can send the request of a mirror. So where there is
     * such a limit, these consumers have one of their own.
     */
    private static void requirePlaceForCopy(
            long maxConsumers, Collection<ConsumerConfig> others, JetStreamAccount account) {
        long usual = account.context().options().limits().defaultMaxConsumers();
        long max = Math.max(maxConsumers, usual);
        if (maxConsumers > 0
                && usual > 0
                && others.size() >= max
                && others.stream().filter(other -> !isLimited(other)).count() >= max) {
            throw JetStreamError.MAXIMUM_CONSUMERS_LIMIT.toException();
        }
    }

    /** The consumers that feed mirrors and sources do not count. The flag {@code sourcing} alone does not make one. */
    private static boolean isLimited(ConsumerConfig config) {
        return !config.direct() && !(config.sourcing() && config.ackPolicy() == AckPolicy.FLOW_CONTROL);
    }

    /** Fails if a new configuration of the stream has limits that its consumers violate. */
    static void requireFit(StreamConfig config, StreamConfig before, Collection<ConsumerEntry> consumers) {
        if (config.consumerLimits().equals(before.consumerLimits())) {
            return;
        }
        long pending = config.consumerLimits().maxAckPending();
        long inactive = config.consumerLimits().inactiveThresholdNanos();
        List<String> violators = consumers.stream()
                .filter(consumer -> pending > 0 && ParallelKeys.maxAckPendingOf(consumer.config()) > pending
                        || inactive > 0 && consumer.config().inactiveThresholdNanos() > inactive)
                .map(ConsumerEntry::name)
                .toList();
        if (!violators.isEmpty()) {
            throw JetStreamError.STREAM_UPDATE.toException(
                    "change to limits violates consumers: " + String.join(", ", violators));
        }
    }
}
