package dev.natsbroker.broker.jetstream.engine.limits;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.StreamConfigRules;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What an account uses and may use. Usage and the number of consumers are thread-safe; reservations are made on the control lane.
 */
public final class AccountResources {

    private final StorageUsage usage;
    private final StorageUsage server;
    private final AccountTotals totals;
    private final AtomicInteger consumers = new AtomicInteger();
    private volatile JetStreamAccountOptions limits;
    private volatile @Nullable RemainingLimits share;

    /** A bit for each number of replicas that has no tier, so that no name is made for each message. */
    private volatile int missingTiers;

    public AccountResources(JetStreamAccountOptions limits, StorageUsage server) {
        this.limits = limits;
        this.missingTiers = missingTiersOf(limits);
        this.server = server;
        this.usage = new StorageUsage(limits.maxMemoryBytes(), limits.maxFileBytes());
        this.totals = new AccountTotals(usage);
    }

    private static int missingTiersOf(JetStreamAccountOptions limits) {
        return IntStream.rangeClosed(1, StreamConfigRules.REPLICAS_MAX)
                .filter(replicas -> !limits.tiers().isEmpty() && !limits.tiers().containsKey("R" + replicas))
                .map(replicas -> 1 << replicas)
                .sum();
    }

    /** The limits in force. */
    public JetStreamAccountOptions limits() {
        return limits;
    }

    /** Changes the limits; what is beyond them stays. */
    public void limits(JetStreamAccountOptions newLimits) {
        this.limits = newLimits;
        this.missingTiers = missingTiersOf(newLimits);
        usage.limit(newLimits.maxMemoryBytes(), newLimits.maxFileBytes());
    }

    /** What infos and monitoring show, which does not depend on the server that is asked. */
    public AccountTotals totals() {
        return totals;
    }

    /** What is stored and reserved. */
    public StorageUsage usage() {
        return usage;
    }

    /** The number of consumers of all streams. */
    public int consumers() {
        return consumers.get();
    }

    /** Counts a stored or removed message for the account and the server. Any thread. */
    public void addUsage(boolean memory, long bytes) {
        usage.add(memory, bytes);
        server.add(memory, bytes);
    }

    /** Takes over what the account uses in the whole cluster, which its limits are about. */
    public void share(RemainingLimits latest) {
        share = latest;
    }

    /** Why {@code bytes} more cannot be stored in a stream with so many replicas, or null if they can. Any thread. */
    public StreamHost.@Nullable Refusal spaceFor(boolean memory, long bytes, int replicas) {
        if ((missingTiers & 1 << replicas) != 0) {
            return StreamHost.Refusal.NO_TIER;
        }
        RemainingLimits known = share;
        if (known == null ? !usage.hasSpaceFor(memory, bytes) : !known.hasSpaceFor(usage, memory, bytes, replicas)) {
            return StreamHost.Refusal.ACCOUNT;
        }
        return server.hasSpaceFor(memory, bytes) ? null : StreamHost.Refusal.SERVER;
    }

    /** Counts one more consumer. Any thread. */
    public void addConsumer() {
        consumers.incrementAndGet();
    }

    /** Counts one consumer less. Any thread. */
    public void removeConsumer() {
        consumers.decrementAndGet();
    }

    /** Reserves what a stream with this configuration may need, instead of what it reserved before. */
    public void reserve(StreamConfig config, long before) {
        long change = reservationOf(config) - before;
        usage.reserve(config.storage(), change);
        server.reserve(config.storage(), change);
    }

    /** What a stream with this configuration reserves. */
    public static long reservationOf(StreamConfig config) {
        return Math.max(0, config.maxBytes()) * Math.max(1, config.numReplicas());
    }
}
