package dev.natsbroker.broker.jetstream.engine.limits;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.StreamConfigRules;
import dev.natsbroker.broker.jetstream.stream.core.KeptMemory;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An account's JetStream usage and limits. Usage and the number of consumers are thread-safe; reservations are made on the control lane. */
public final class AccountResources {
    private final StorageUsage usage;
    private final StorageUsage server;
    private final AccountTotals totals;
    private final AtomicInteger consumers = new AtomicInteger();
    private final KeptMemory keptMemory;
    private volatile JetStreamAccountOptions limits;
    private volatile @Nullable RemainingLimits share;

    /** A bit for each number of replicas that has no tier, so that no tier name is built for each message. */
    private volatile int missingTiers;

    public AccountResources(JetStreamAccountOptions limits, StorageUsage server, HeapBudget heap) {
        this.keptMemory = new KeptMemory(heap);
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

    /** The current limits. */
    public JetStreamAccountOptions limits() {
        return limits;
    }

    /** Changes the limits; existing usage beyond them stays. */
    public void limits(JetStreamAccountOptions newLimits) {
        this.limits = newLimits;
        this.missingTiers = missingTiersOf(newLimits);
        usage.limit(newLimits.maxMemoryBytes(), newLimits.maxFileBytes());
    }

    /** The totals for infos and monitoring, which are the same on every server. */
    public AccountTotals totals() {
        return totals;
    }

    /** What is stored and reserved. */
    public StorageUsage usage() {
        return usage;
    }

    /** The copies of messages that its consumers on this server keep. */
    public KeptMemory keptMemory() {
        return keptMemory;
    }

    /** The number of consumers of all streams. */
    public int consumers() {
        return consumers.get();
    }

    /** Records the new size of a stream for the account and the server. Callable from any thread. */
    public void changeUsage(boolean memory, long before, long after) {
        usage.change(memory, before, after);
        server.change(memory, before, after);
    }

    /** Applies the account's cluster-wide usage, to which its limits refer. */
    public void share(RemainingLimits latest) {
        share = latest;
    }

    /** Why {@code bytes} more cannot be stored in a stream with this many replicas, or null if they can. Callable from any thread. */
    public StreamHost.@Nullable Rejection spaceFor(boolean memory, long bytes, int replicas) {
        if ((missingTiers & 1 << replicas) != 0) {
            return StreamHost.Rejection.NO_TIER;
        }
        RemainingLimits known = share;
        if (known == null ? !usage.hasSpaceFor(memory, bytes) : !known.hasSpaceFor(usage, memory, bytes, replicas)) {
            return StreamHost.Rejection.ACCOUNT;
        }
        return server.hasSpaceFor(memory, bytes) ? null : StreamHost.Rejection.SERVER;
    }

    /** See {@link StreamHost#fileBytesMax}; for a stream with this many replicas. Callable from any thread. */
    public long fileBytesMax(int replicas) {
        Tier tier = Tier.of(limits, replicas);
        long ofAccount = tier == null || tier.bytesMax(false) < 0
                ? Long.MAX_VALUE
                : tier.bytesMax(false) / Math.max(1, tier.weightOf(replicas));
        return server.max(false) < 0 ? ofAccount : Math.min(ofAccount, server.max(false));
    }

    /** Counts one more consumer. Callable from any thread. */
    public void addConsumer() {
        consumers.incrementAndGet();
    }

    /** Counts one consumer less. Callable from any thread. */
    public void removeConsumer() {
        consumers.decrementAndGet();
    }

    /** Replaces a stream's previous reservation with that of this configuration. */
    public void reserve(StreamConfig config, long before) {
        long change = reservationOf(config) - before;
        usage.reserve(config.storage(), change);
        server.reserve(config.storage(), change);
    }

    /** What a stream with this configuration reserves. */
    public static long reservationOf(StreamConfig config) {
        return Math.max(0, config.maxBytes()) * Math.max(1, config.numReplicas());
    }

    /**
     * What is left of an account's limits for this server, by the latest reports of all servers.
     *
     * @param memoryCeilings by replica count: the maximum memory usage of the account on this server; negative for no limit
     * @param fileCeilings the same for files
     */
    public record RemainingLimits(long[] memoryCeilings, long[] fileCeilings) {
        boolean hasSpaceFor(StorageUsage here, boolean memory, long bytes, int replicas) {
            return here.staysWithin((memory ? memoryCeilings : fileCeilings)[replicas], memory, bytes);
        }
    }
}
