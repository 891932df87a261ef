package dev.natsbroker.broker.jetstream.engine.limits;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.Usage;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The streams of an account that share limits: all of them, or those with one number of replicas if the account has tiers.
 *
 * @param limits their limits
 * @param replicas their number of replicas; 0 for all streams, each of whose replicas counts
 */
public record Tier(JetStreamAccountOptions limits, int replicas) {

    /** The tier of streams with this many replicas; null if the account may have none. */
    public static @Nullable Tier of(JetStreamAccountOptions account, int replicas) {
        if (account.tiers().isEmpty()) {
            return new Tier(account, 0);
        }
        JetStreamAccountOptions limits = account.tiers().get("R" + replicas);
        return limits == null ? null : new Tier(limits, replicas);
    }

    /** How many times a byte counts in a stream with this replica count; 0 if the stream belongs to another tier. */
    public int weightOf(int ofStream) {
        if (replicas == 0) {
            return ofStream;
        }
        return replicas == ofStream ? 1 : 0;
    }

    /** The limit in bytes, negative for none. */
    public long bytesMax(boolean memory) {
        return memory ? limits.maxMemoryBytes() : limits.maxFileBytes();
    }

    /** The bytes that this tier's streams use of the limit. */
    public long used(List<Usage> usage, boolean memory) {
        return usage.stream()
                .mapToLong(each -> weightOf(each.replicas()) * (memory ? each.memoryBytes() : each.fileBytes()))
                .sum();
    }

    /** The bytes in all replicas: account info reports these, although a tier's limit counts each stream once. */
    public long stored(List<Usage> usage, boolean memory) {
        return used(usage, memory) * Math.max(1, replicas);
    }

    /** The number of consumers in this tier. */
    public int consumers(List<Usage> usage) {
        return usage.stream()
                .filter(each -> weightOf(each.replicas()) > 0)
                .mapToInt(Usage::consumers)
                .sum();
    }

    /** The bytes that this tier's streams reserve of the limit. */
    public long reserved(List<StreamConfig> streams, boolean memory) {
        return configs(streams, memory)
                .mapToLong(config -> weightOf(config.numReplicas()) * Math.max(0, config.maxBytes()))
                .sum();
    }

    /** What account info reports as reserved. The total of an account with tiers counts each stream once, as its tier does. */
    public long reportedAsReserved(List<StreamConfig> streams, boolean memory) {
        if (limits.tiers().isEmpty()) {
            return reserved(streams, memory);
        }
        return configs(streams, memory)
                .mapToLong(config -> Math.max(0, config.maxBytes()))
                .sum();
    }

    private Stream<StreamConfig> configs(List<StreamConfig> streams, boolean memory) {
        return streams.stream()
                .filter(config ->
                        (config.storage() == StorageType.MEMORY) == memory && weightOf(config.numReplicas()) > 0);
    }

    /** The number of streams in this tier. */
    public long count(List<StreamConfig> streams) {
        return streams.stream()
                .filter(stream -> weightOf(stream.numReplicas()) > 0)
                .count();
    }
}
