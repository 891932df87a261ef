package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.consumer.AckScope;
import dev.natsbroker.broker.jetstream.engine.disk.KeptJournal;
import dev.natsbroker.broker.jetstream.engine.disk.MessageHeap;
import dev.natsbroker.broker.jetstream.engine.disk.RestoredStore;
import dev.natsbroker.broker.jetstream.engine.disk.StartReport;
import dev.natsbroker.broker.jetstream.engine.disk.StoreProblems;
import dev.natsbroker.broker.jetstream.engine.disk.StoreRoot;
import dev.natsbroker.broker.jetstream.engine.disk.StoreSizes;
import dev.natsbroker.broker.jetstream.engine.disk.UnreadableStream;
import dev.natsbroker.broker.jetstream.engine.encryption.StoreEncryption;
import dev.natsbroker.broker.jetstream.engine.limits.StorageUsage;
import dev.natsbroker.broker.jetstream.engine.log.LaneLog;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.journal.JournalBudget;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.LocalJournals;
import dev.natsbroker.broker.jetstream.journal.LogSource;
import dev.natsbroker.broker.jetstream.journal.SharedLog;
import dev.natsbroker.broker.jetstream.journal.SpaceReserve;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.partition.PartitionHost;
import dev.natsbroker.broker.jetstream.store.file.segment.UnwrittenTails;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.runtime.HeapPlan;
import dev.natsbroker.broker.vitals.DiskProbe;
import dev.natsbroker.broker.vitals.DiskVitals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The JetStream engine of one server: its lanes, its store, and the accounts with JetStream enabled.
 *
 * <p>Life cycle: {@link #start} recovers what is stored, {@link #enable} starts an account's streams and lets it create more, {@link #disable}
 * stops them, {@link #stop} writes everything and terminates the lanes. Thread-safe; {@link #enable} and {@link #disable} are called on the
 * control lane.
 */
public final class JetStream {
    /** The reserve must hold the streams' unwritten data, in whole pages, plus what a checkpoint writes. */
    private static final int RESERVE_PARTS = 4;

    private final JetStreamSetup setup;
    private volatile JetStreamOptions options;
    private volatile boolean acksOfSecondForm;
    private volatile StoreSizes sizes;
    private final StorageUsage usage;
    private final StorageWatch storageWatch;
    private final DiskVitals diskVitals;
    private final MessageHeap heap;
    private final StoreRoot root;
    private final List<LaneResources> lanes;
    private final LaneStores stores;
    private final LaneMaintenance maintenance;
    private final Map<String, JetStreamAccount> accounts = new ConcurrentHashMap<>();
    private final SpaceReserve reserve;
    private final LogSource logs;
    private final StreamActivation activation;
    private final long unwrittenMax;
    private volatile CompletableFuture<Void> disabling = CompletableFuture.completedFuture(null);
    private List<UnreadableStream> unreadable = List.of();
    private List<Path> keptEntries = List.of();
    private volatile boolean isClustered;

    /** @param plainDisk the disk below the encryption, if there is any */
    private JetStream(
            JetStreamSetup setup,
            Disk plainDisk,
            StoreRoot root,
            StoreSizes sizes,
            MessageHeap heap,
            DiskVitals diskVitals) {
        this.diskVitals = diskVitals;
        this.heap = heap;
        this.setup = setup;
        this.options = setup.options();
        this.acksOfSecondForm = setup.acksOfSecondForm();
        this.root = root;
        this.sizes = sizes;
        this.usage = new StorageUsage(sizes.memoryBytes(), sizes.fileBytes());
        this.storageWatch = new StorageWatch(setup, usage, this::usableBytes);
        this.lanes = setup.laneFactory().lanes();
        this.stores = new LaneStores(setup, lanes, root, heap, storageWatch);
        stores.limitBatches(options.limits().batch());
        JournalOptions journal = setup.storage().journal().forDiskOf(usableBytes());
        this.reserve = new SpaceReserve(plainDisk, root.reserve(), journal.reserveBytes());
        this.unwrittenMax = journal.reserveBytes() / RESERVE_PARTS / lanes.size();
        SyncPolicy policy = options.syncAlways() ? SyncPolicy.ALWAYS : SyncPolicy.every(options.syncInterval());
        this.logs = setup.storage()
                .logs()
                .apply(new LocalJournals(
                        setup.disk(),
                        root.journal(),
                        journal.withSyncPolicy(policy),
                        setup.storage().sync(),
                        reserve,
                        new JournalBudget(setup.disk(), journal, lanes.size())));
        JournalRestart.Parts parts =
                new JournalRestart.Parts(setup, root, stores, logs, accounts.values(), unwrittenMax);
        this.maintenance = new LaneMaintenance(
                setup,
                stores,
                storageWatch,
                lanes.stream().map(lane -> new JournalRestart(parts, lane)).toList(),
                accounts.values(),
                new ReceiptMemory(stores.heapBudget(), HeapPlan.receipts(), setup.log()));
        this.activation = new StreamActivation(setup, stores);
    }

    /**
     * Opens the store and recovers what is in it. Blocks on disk I/O.
     *
     * @throws IOException if the store cannot be used, with a message for the operator; nothing has changed then
     */
    public static JetStream start(JetStreamSetup setup) throws IOException {
        return start(setup, new DiskVitals(setup.clock()::nanoTime));
    }

    /** Like {@link #start(JetStreamSetup)}, for a disk that does not work in the time of the broker's clock. */
    public static JetStream start(JetStreamSetup setup, DiskVitals vitals) throws IOException {
        try {
            return open(setup, vitals);
        } catch (IOException e) {
            throw StoreProblems.explain(e, setup.options().dataDirectory());
        }
    }

    private static JetStream open(JetStreamSetup setup, DiskVitals vitals) throws IOException {
        StoreRoot root = StoreRoot.open(
                vitals.undeleted().over(setup.disk()), setup.options().dataDirectory());
        root.restrict(setup.log());
        StoreEncryption.Opened opened = openEncryption(setup, root);
        MessageHeap heap = MessageHeap.ofProcess(setup.laneFactory().memory().budget());
        StoreSizes sizes = StoreSizes.of(setup.options(), root, heap);
        StartReport.print(setup.log(), setup.options(), sizes, root.path(), opened.cipher());
        sizes.warnIfBeyond(heap, setup.log());
        Disk disk = vitals.undeleted().over(vitals.watch(opened.disk()));
        JetStream jetStream = new JetStream(setup.withDisk(disk), setup.disk(), root, sizes, heap, vitals);
        try {
            jetStream.recover();
        } catch (IOException | RuntimeException e) {
            jetStream.release();
            throw e;
        }
        return jetStream;
    }

    private static StoreEncryption.Opened openEncryption(JetStreamSetup setup, StoreRoot root) throws IOException {
        try {
            return new StoreEncryption(setup.disk(), root, setup.options().encryption(), setup.log()).open();
        } catch (IOException | RuntimeException e) {
            root.close();
            throw e;
        }
    }

    private void recover() throws IOException {
        if (RestoredStore.prepareIfRequested(setup.disk(), setup.options().dataDirectory(), root.cluster())) {
            setup.log()
                    .info(
                            "JetStream: the store was restored from a backup, so older copies on the other servers are accepted");
        }
        giveUpReserve();
        for (Path temporary : setup.disk().list(root.scratch())) {
            setup.disk().discard(temporary);
        }
        JetStreamRecovery recovery = new JetStreamRecovery(setup, root, logs.recovery(), stores);
        try {
            recovery.run(new KeptJournal(setup.disk(), root.keptJournal(), logs::recovery, setup.log()));
        } catch (IOException | RuntimeException e) {
            reserve.restore();
            throw e;
        }
        unreadable = recovery.unreadable();
        keptEntries = KeptJournal.filesIn(setup.disk(), root.keptJournal());
        recovery.recovered().forEach(this::keepIfComplete);
        for (LaneResources lane : lanes) {
            LaneLog local = lane.local();
            SharedLog opened = logs.open(lane.number(), recovery.startPosition(), lane, local);
            lane.lane().execute(() -> local.opened(opened, new UnwrittenTails(unwrittenMax, local::isAwaited)));
        }
        diskVitals.waits().reportTo(this::waitedForDisk);
        reserve.restore(); // before a lane opens it
        lanes.forEach(maintenance::start); // which would take the missing reserve for a full disk
        setup.control()
                .execute(() -> diskVitals
                        .undeleted()
                        .watch(setup.control().timers(), setup.storage().background(), setup.log()));
    }

    private void waitedForDisk(long nanos) {
        for (LaneResources each : lanes) {
            if (each.lane().isCurrent()) {
                each.lane().waitedForDisk(nanos);
            }
        }
    }

    /** A recovery may need the space. If it does, it fails by itself. */
    private void giveUpReserve() {
        try {
            reserve.giveUp();
        } catch (IOException e) {
            setup.log()
                    .warn("JetStream: cannot delete " + root.reserve() + " (" + e
                            + "), so a full disk cannot use its space; check its permissions");
        }
    }

    private void keepIfComplete(JetStreamRecovery.Recovered stream) {
        if (stream.definition().assignment().equals(StreamDefinition.RESTORING)) {
            stream.store().delete();
            stream.lane().streams().decrementAndGet();
            setup.log().warn("JetStream: deleted " + stream.directory() + ", whose restore was interrupted");
        } else {
            activation.add(stream);
        }
    }

    /** The dead letters that consumers on this server have written since the start. */
    public long deadLettersWritten() {
        return lanes.stream()
                .mapToLong(lane -> lane.shared().deadLetters().sum())
                .sum();
    }

    /** The messages that the queues of MQTT sessions on this server have dropped since the start. */
    public long queueDrops() {
        return lanes.stream()
                .mapToLong(lane -> lane.shared().queueDrops().sum())
                .sum();
    }

    /** The free space on the disk of the store. */
    public long usableBytes() {
        try {
            return root.usableBytes();
        } catch (IOException e) {
            return Long.MAX_VALUE; // not every file system reports it
        }
    }

    /**
     * Enables JetStream for an account and starts serving its stored streams.
     *
     * @return the account, once all of its streams accept messages
     */
    public CompletableFuture<JetStreamAccount> enable(Account core, JetStreamAccountOptions limits) {
        setup.control().requireCurrent();
        JetStreamAccount account = new JetStreamAccount(contextOf(core), core, limits);
        accounts.put(core.name(), account);
        account.offline(unreadable.stream()
                .filter(stream -> stream.account().equals(core.name()))
                .map(UnreadableStream::name)
                .toList());
        account.receiveAcks(setup.controlIntake());
        List<CompletableFuture<?>> resuming = new ArrayList<>();
        if (!isClustered) {
            account.partitions()
                    .start(
                            new PartitionHost(
                                    core,
                                    setup.control(),
                                    setup.clock(),
                                    setup.log(),
                                    setup.server().id(),
                                    account.configs(),
                                    name -> false),
                            List.of());
            resuming.add(account.changes().add(activation.restart(account)));
        }
        for (JetStreamRecovery.Recovered each : activation.take(core.name())) {
            resuming.add(account.changes().add(activation.resume(account, each)));
        }
        return CompletableFuture.allOf(resuming.toArray(CompletableFuture[]::new))
                .thenApply(done -> account);
    }

    /**
     * Disables JetStream for an account. Its streams stop and retain their data until {@link #enable}, which must not be called before this
     * completes. In a cluster they stop at the cluster's next review of its streams.
     */
    public CompletableFuture<Void> disable(JetStreamAccount account) {
        setup.control().requireCurrent();
        account.disable();
        CompletableFuture<Void> done = disabling
                .exceptionally(failure -> null)
                .thenComposeAsync(
                        before -> {
                            accounts.remove(account.name(), account);
                            root.forgetAccount(account.name());
                            return isClustered
                                    ? CompletableFuture.<Void>completedFuture(null)
                                    : activation.stop(account);
                        },
                        setup.control());
        disabling = done;
        return done;
    }

    /** How long syncs take, and whether the store can be written. */
    public DiskVitals diskVitals() {
        return diskVitals;
    }

    /** A probe of the store's disk, which has not begun. */
    public DiskProbe newDiskProbe() {
        return new DiskProbe(
                diskVitals, setup.disk(), root.scratch(), setup.storage().background());
    }

    /** How full the storage is, and when it will be. */
    public StorageWatch storageWatch() {
        return storageWatch;
    }

    private RegistryContext contextOf(Account core) {
        String domain = setup.server().domain();
        AckScope scope =
                new AckScope((domain == null ? "_" : domain) + '.' + ShortHash.of(core.name()), () -> acksOfSecondForm);
        return new RegistryContext(
                setup.control(),
                setup.clock(),
                this::options,
                usage,
                stores,
                new StreamConsumerFactory(stores, scope),
                isClustered);
    }

    /** Whether the store has belonged to a cluster. */
    public boolean hasClusterData() {
        return setup.disk().exists(root.cluster().resolve("identity"));
    }

    /** Lets the cluster decide which streams are served, including those already stored here. Called before any account is enabled. */
    public StreamHosting joinCluster() {
        isClustered = true;
        List<JetStreamRecovery.Recovered> stored = new ArrayList<>();
        activation.waitingAccounts().forEach(account -> stored.addAll(activation.take(account)));
        return new StreamHosting(setup, stores, lanes, stored, root.cluster());
    }

    /** What the engine was started with; its disk encrypts if a key is configured. */
    public JetStreamSetup setup() {
        return setup;
    }

    /** Adds streams that another server has stored. */
    public StreamImports imports() {
        return new StreamImports(setup, root, stores, activation);
    }

    /** The accounts that have JetStream. */
    public Collection<JetStreamAccount> accounts() {
        return accounts.values();
    }

    /** The account of this name, or null if it has no JetStream. */
    public @Nullable JetStreamAccount account(String name) {
        return accounts.get(name);
    }

    /** All lanes, the API's lane last, for callers that wait for all pending work. */
    public List<Lane> lanes() {
        List<Lane> all = new ArrayList<>(lanes.stream().map(LaneResources::lane).toList());
        all.add(setup.control());
        return all;
    }

    /** The usage and limits of all accounts together. */
    public StorageUsage usage() {
        return usage;
    }

    /** The storage limits. */
    public StoreSizes sizes() {
        return sizes;
    }

    /** Sets whether the acknowledgement subjects of further deliveries name domain and account. */
    public void useAcksOfSecondForm(boolean isUsed) {
        acksOfSecondForm = isUsed;
    }

    /** Applies the reloaded options that can change at runtime; values detected at startup stay. */
    public void reconfigure(JetStreamOptions wanted) {
        options = wanted;
        stores.limitBatches(wanted.limits().batch());
        StoreSizes before = sizes;
        StoreSizes now = new StoreSizes(
                wanted.maxMemoryBytes() == JetStreamOptions.AUTOMATIC ? before.memoryBytes() : wanted.maxMemoryBytes(),
                wanted.maxFileBytes() == JetStreamOptions.AUTOMATIC ? before.fileBytes() : wanted.maxFileBytes());
        if (now.memoryBytes() != before.memoryBytes()) {
            now.warnIfBeyond(heap, setup.log());
        }
        sizes = now;
        usage.limit(now.memoryBytes(), now.fileBytes());
    }

    /** The current options. */
    public JetStreamOptions options() {
        return options;
    }

    /** The stored streams that could not be read and are not served. */
    public List<UnreadableStream> unreadable() {
        return unreadable;
    }

    /** The files with the last changes of missing streams that the operator has not given up. Asks the file system if there were any. */
    public List<Path> keptEntries() {
        return keptEntries.stream().filter(setup.disk()::exists).toList();
    }

    /** Accounts that have stored streams but are not enabled. */
    public Collection<String> waitingAccounts() {
        Set<String> names = new HashSet<>(activation.waitingAccounts());
        stores.stopped().stream()
                .map(StreamReplica::account)
                .filter(name -> !accounts.containsKey(name))
                .forEach(names::add);
        return names;
    }

    /** Whether the journal of a lane has failed, so that its file streams reject every change. */
    public boolean hasFailed() {
        return lanes.stream().anyMatch(lane -> lane.local().failure() != null);
    }

    /** The failures of the lanes' journals; empty if there are none. */
    public List<String> failures() {
        return lanes.stream()
                .map(lane -> lane.local().failure())
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .toList();
    }

    /** The number of lanes. */
    public int laneCount() {
        return lanes.size();
    }

    /** The statistics of the lanes, by lane number; each completes when its lane gets to the request. */
    public List<CompletableFuture<LaneFigures>> laneFigures() {
        return lanes.stream()
                .map(lane -> lane.lane().ask(() -> figuresOf(lane)))
                .toList();
    }

    private static LaneFigures figuresOf(LaneResources lane) {
        return new LaneFigures(
                lane.number(),
                lane.streams().get(),
                lane.waitingForCommit(),
                lane.local().figures());
    }

    /**
     * Stops accepting messages, notifies consumers, writes everything and terminates the lanes. Everything that was acknowledged survives the
     * restart.
     */
    public void stop() {
        closeLanes().join();
        release();
    }

    /** Stops accepting work and writes everything. */
    CompletableFuture<Void> closeLanes() {
        return disabling
                .exceptionally(failure -> null)
                .thenCompose(done -> CompletableFuture.allOf(
                        lanes.stream().map(maintenance::close).toArray(CompletableFuture[]::new)));
    }

    /** Terminates the threads. */
    void release() {
        lanes.forEach(lane -> lane.lane().close());
        setup.storage().release().run();
        try {
            root.close();
        } catch (IOException e) {
            setup.log().warn("JetStream: cannot release " + root.path() + ": " + e.getMessage());
        }
    }
}
