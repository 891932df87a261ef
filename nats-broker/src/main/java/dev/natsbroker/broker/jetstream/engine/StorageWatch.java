package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.events.AccountOutOfSpace;
import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.events.AdvisoryPublisher;
import dev.natsbroker.broker.events.OutOfSpace;
import dev.natsbroker.broker.jetstream.engine.disk.StartReport;
import dev.natsbroker.broker.jetstream.engine.limits.Growth;
import dev.natsbroker.broker.jetstream.engine.limits.StorageOutlook;
import dev.natsbroker.broker.jetstream.engine.limits.StorageOutlook.Kind;
import dev.natsbroker.broker.jetstream.engine.limits.StorageUsage;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Tells the operator when a server or an account runs out of storage: beforehand with the time that is left, and at the first refusal. Thread-safe. */
public final class StorageWatch {
    private final JetStreamSetup setup;
    private final ServerNames server;
    private final BrokerClock clock;
    private final StorageUsage usage;
    private final LongSupplier freeBytes;
    private final Growth memoryGrowth = new Growth();
    private final Growth fileGrowth = new Growth();
    private final Set<LaneResources> lanesWithFullDisk = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Instant diskFullSince;

    /** The name of the JetStream cluster; null for a standalone server. */
    private volatile @Nullable String cluster;

    StorageWatch(JetStreamSetup setup, StorageUsage usage, LongSupplier freeBytes) {
        this.setup = setup;
        this.server = setup.server();
        this.clock = setup.clock();
        this.usage = usage;
        this.freeBytes = freeBytes;
    }

    /** One for each kind. Asks the file system. */
    public List<StorageOutlook> outlook() {
        return List.of(outlook(Kind.MEMORY), outlook(Kind.FILE), outlook(Kind.DISK));
    }

    /** For the disk, it asks the file system. */
    public StorageOutlook outlook(Kind kind) {
        boolean memory = kind == Kind.MEMORY;
        long used = usage.used(memory);
        Growth growth = memory ? memoryGrowth : fileGrowth;
        if (kind == Kind.DISK) {
            long free = Math.min(freeBytes.getAsLong(), Long.MAX_VALUE - used);
            return new StorageOutlook(kind, used, used + free, diskFullSince, growth.timeFor(free));
        }
        long max = usage.max(memory);
        Instant refusingSince = usage.refusals(memory).since(clock);
        return new StorageOutlook(kind, used, max, refusingSince, max < 0 ? null : growth.timeFor(max - used));
    }

    /** Lets advisories name the server's cluster, whose name can change. */
    public void inCluster(String name) {
        cluster = name;
    }

    /** Called every few seconds, by one lane. */
    void sample() {
        long now = clock.nanoTime();
        memoryGrowth.add(now, usage.used(true));
        fileGrowth.add(now, usage.used(false));
    }

    /** Called periodically on each lane. */
    void lookAtDisk(LaneResources lane) {
        if (!lane.local().figures().full()) {
            if (lanesWithFullDisk.remove(lane) && lanesWithFullDisk.isEmpty()) {
                diskFullSince = null;
            }
        } else if (lanesWithFullDisk.add(lane) && lanesWithFullDisk.size() == 1) {
            diskFullSince = clock.now();
            if (cluster == null) { // a cluster advises before the disk is full
                adviseSystem(lane);
            }
        }
    }

    /** Called on the lane that has refused a message at the server's limit. */
    void refusedByServer(LaneResources lane, boolean memory) {
        if (usage.refusals(memory).note(clock)) {
            String remedy = memory ? "max_memory_store and the Java heap" : "max_file_store";
            setup.log()
                    .error("JetStream resource limits exceeded for server: " + refusal(usage, memory) + " or raise "
                            + remedy);
            adviseSystem(lane);
        }
    }

    /** Called on the lane that has refused a message at the limit of {@code account}. */
    void refusedByAccount(LaneResources lane, Account account, StorageUsage ofAccount, boolean memory) {
        if (ofAccount.refusals(memory).note(clock)) {
            setup.log()
                    .warn("JetStream resource limits exceeded for account " + account.name() + ": "
                            + refusal(ofAccount, memory) + " or raise the account's limit");
            publish(lane, account, new AccountOutOfSpace(server.name(), account.name(), storage(memory)));
        }
    }

    private static String refusal(StorageUsage full, boolean memory) {
        return storage(memory) + " streams refuse messages, with " + StartReport.size(full.used(memory))
                + " stored here. Purge streams, lower their limits,";
    }

    private static String storage(boolean memory) {
        return memory ? "memory" : "file";
    }

    private void adviseSystem(LaneResources lane) {
        Account system = setup.systemAccount().get();
        if (system != null) {
            String name = cluster;
            publish(lane, system, new OutOfSpace(server.name(), server.id(), name == null ? "" : name));
        }
    }

    private void publish(LaneResources lane, Account account, Advisory advisory) {
        new AdvisoryPublisher(
                        lane.publishers().of(account),
                        lane.outbound(),
                        clock,
                        new Nuid(setup.random())::next,
                        server.domain())
                .publish(advisory);
    }
}
