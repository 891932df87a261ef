package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.config.JetStreamBatchOptions;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.engine.disk.MessageHeap;
import dev.natsbroker.broker.jetstream.engine.disk.ScratchSpace;
import dev.natsbroker.broker.jetstream.engine.disk.StoreRoot;
import dev.natsbroker.broker.jetstream.engine.log.LaneLog;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.FileStorage;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.engine.storage.MemoryStorage;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.StreamStorage;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StoreCompression;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.file.FileStoreContext;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.lsm.IndexMemory;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.jetstream.store.memory.MemoryStreamStore;
import dev.natsbroker.broker.jetstream.stream.PublishHandover;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.batch.BatchQuota;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Places streams on lanes and creates their stores. Thread-safe; slow disk I/O runs on {@code background}, so that it blocks neither the
 * control lane nor a stream's lane.
 */
final class LaneStores implements StreamStores {
    /** The cluster info of a stream on a standalone server. */
    static final Supplier<@Nullable ClusterInfo> NO_CLUSTER = () -> null;

    /** An order that a simulation can repeat, unlike that of identity hashes. */
    private static final Comparator<StreamReplica> BY_NAME =
            Comparator.comparing(StreamReplica::account).thenComparing(StreamReplica::name);

    private final JetStreamSetup setup;
    private final List<LaneResources> lanes;
    private final StoreRoot root;
    private final FileStoreOptions options;
    private final IndexMemory indexMemory;
    private final MessageHeap heap;
    private final StorageWatch storageWatch;
    private final BatchQuota batches = new BatchQuota(JetStreamBatchOptions.defaults());
    private final Map<Stream, StreamStorage> placed = new ConcurrentHashMap<>();
    private final Set<StreamReplica> stopped = ConcurrentHashMap.newKeySet();
    /** The copies of streams. A stream of a standalone server has none before it is first stopped. */
    private final Map<StreamStorage, StreamReplica> copies = new ConcurrentHashMap<>();

    private volatile @Nullable Function<StreamDefinition, PublishHandover.Coordinator> handovers;

    LaneStores(
            JetStreamSetup setup,
            List<LaneResources> lanes,
            StoreRoot root,
            MessageHeap heap,
            StorageWatch storageWatch) {
        this.setup = setup;
        this.lanes = lanes;
        this.root = root;
        this.options = setup.storage().files().alignedTo(setup.disk());
        this.indexMemory = new IndexMemory(options.diskIndexes());
        this.heap = heap;
        this.storageWatch = storageWatch;
        indexMemory.countIn(setup.laneFactory().memory().budget());
        batches.countIn(setup.laneFactory().memory().budget());
    }

    HeapBudget heapBudget() {
        return setup.laneFactory().memory().budget();
    }

    /** Sets the limits for pending batches, across all streams. */
    void limitBatches(JetStreamBatchOptions limits) {
        batches.limit(limits);
    }

    void coordinateHandoversBy(Function<StreamDefinition, PublishHandover.Coordinator> coordinators) {
        handovers = coordinators;
    }

    /** The context for a file store that writes to {@code log}. */
    FileStoreContext fileContext(CommandLog log) {
        return fileContext(log, setup.storage().compressesSegments());
    }

    /** The context for a store that a takeover fills. It compresses each payload, for which the takeover has estimated the space. */
    FileStoreContext stagingContext(CommandLog log) {
        return fileContext(log, false);
    }

    private FileStoreContext fileContext(CommandLog log, boolean compressesSegments) {
        return new FileStoreContext(
                setup.disk(),
                log,
                setup.storage().background(),
                options,
                indexMemory,
                compressesSegments ? LaneStores::isCompressed : null);
    }

    /** Read from the store, because no stream runs on that of a follower. */
    private static boolean isCompressed(byte[] definition) {
        return StreamDefinition.fromBytes(definition).config().compression() == StoreCompression.S2;
    }

    @Override
    public ScratchSpace scratch() {
        return new ScratchSpace(setup.disk(), root.scratch(), setup.storage().background());
    }

    /** The lane with the fewest streams. */
    LaneResources leastLoaded() {
        return leastLoaded(lanes);
    }

    private static LaneResources leastLoaded(List<LaneResources> some) {
        return some.stream()
                .min(Comparator.comparingInt(lane -> lane.streams().get()))
                .orElseThrow();
    }

    /** The least loaded lane for a new file stream; if no log accepts streams, the choice does not matter. */
    private LaneResources leastLoadedForFiles() {
        List<LaneResources> able =
                lanes.stream().filter(lane -> lane.local().takesStreams()).toList();
        return leastLoaded(able.isEmpty() ? lanes : able);
    }

    @Override
    public CompletableFuture<Stream> open(JetStreamAccount account, StreamDefinition definition) {
        return create(definition, made -> place(made, account, definition.assignedAs(""), NO_CLUSTER));
    }

    @Override
    public void endRestore(Stream stream) {
        StreamStorage storage = storageOf(stream);
        storage.save(storage.definition().assignedAs(""));
        storage.requireSync(); // a store whose files keep the mark is deleted if it loses its journal
    }

    /** Creates the store of a new stream; {@code use} gets it on its lane. */
    <T> CompletableFuture<T> create(StreamDefinition definition, Function<StreamStorage, T> use) {
        boolean memory = definition.config().storage() == StorageType.MEMORY;
        LaneResources lane = memory ? leastLoaded() : leastLoadedForFiles();
        lane.streams().incrementAndGet();
        CompletableFuture<StreamStorage> storage = memory
                ? CompletableFuture.completedFuture(new MemoryStorage(
                        lane, new MemoryStreamStore(setup.random().nextLong(), heap::add), definition))
                : CompletableFuture.supplyAsync(
                        () -> createFiles(lane, definition), setup.storage().background());
        return storage.thenCompose(made -> lane.lane().ask(() -> use.apply(made)))
                .whenComplete((stream, failure) -> {
                    if (failure != null) {
                        lane.streams().decrementAndGet();
                    }
                });
    }

    private StreamStorage createFiles(LaneResources lane, StreamDefinition definition) {
        String account = definition.account();
        StreamConfig config = definition.config();
        LaneLog log = lane.local();
        if (!log.takesStreams()) {
            throw new JetStreamException(FailureText.storeFailed(log.commands().writeError()));
        }
        try {
            root.makeAccount(account);
            FileStreamStore store = FileStreamStore.create(
                    fileContext(log.commands()),
                    root.stream(account, config.name()),
                    setup.random().nextLong() & Long.MAX_VALUE,
                    config.name(),
                    definition.toBytes());
            return new FileStorage(lane, log, store);
        } catch (DiskFullException e) {
            throw new CompletionException(JetStreamError.STORAGE_RESOURCES_EXCEEDED.toException());
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** Creates a stream on top of its store. Called on the lane. */
    Stream place(
            StreamStorage storage,
            JetStreamAccount account,
            StreamDefinition definition,
            Supplier<@Nullable ClusterInfo> cluster) {
        StreamConfig config = definition.config();
        storage.begin(config);
        AccountOnLane host = hostOf(storage, account, config, cluster);
        Stream stream = new Stream(storage.shared(), host, config, definition.created(), storage.store(), batches);
        Function<StreamDefinition, PublishHandover.Coordinator> coordinators = handovers;
        if (coordinators != null && !definition.assignment().isEmpty()) {
            stream.handOverBy(coordinators.apply(definition));
        }
        placed.put(stream, storage);
        return stream;
    }

    AccountOnLane hostOf(
            StreamStorage storage,
            JetStreamAccount account,
            StreamConfig config,
            Supplier<@Nullable ClusterInfo> cluster) {
        AccountOnLane.Replicas replicas = new AccountOnLane.Replicas(config.numReplicas(), storage, cluster);
        return new AccountOnLane(setup, account.core(), account.resources(), heap, storageWatch, replicas);
    }

    StreamStorage storageOf(Stream stream) {
        StreamStorage storage = placed.get(stream);
        if (storage == null) {
            throw new JetStreamException(stream.storeFailure()); // it was deleted, or is being recovered
        }
        return storage;
    }

    @Override
    public void saveConfig(Stream stream, StreamConfig config) {
        StreamStorage storage = storageOf(stream);
        storage.save(storage.definition().with(config));
    }

    @Override
    public CompletableFuture<Void> delete(Stream stream) {
        StreamStorage storage = placed.remove(stream);
        if (storage == null) {
            return CompletableFuture.completedFuture(null);
        }
        copies.remove(storage);
        storage.lane().streams().decrementAndGet();
        return storage.lane().lane().ask(() -> {
            storage.delete();
            return null;
        });
    }

    @Override
    public ConsumerStore consumerStore(Stream stream, ConsumerDefinition definition, DurableState state) {
        return storageOf(stream).consumerStore(definition, state);
    }

    /** Unregisters a stream that was stopped for recovery; its place on the lane stays taken. */
    void forget(Stream stream) {
        placed.remove(stream);
    }

    /** The streams that are placed, with their storage. */
    Map<Stream, StreamStorage> placed() {
        return placed;
    }

    /** The stopped streams whose stores stay open, except those of groups, which manage their own. */
    Set<StreamReplica> stopped() {
        return stopped;
    }

    /** The stopped streams on {@code lane}. */
    List<StreamReplica> stoppedOn(LaneResources lane) {
        return stopped.stream()
                .filter(copy -> copy.storage().lane() == lane)
                .sorted(BY_NAME)
                .toList();
    }

    /** Records the copy that has {@code storage} now, or with null that there is none. */
    void holds(StreamStorage storage, @Nullable StreamReplica copy) {
        if (copy == null) {
            copies.remove(storage);
        } else {
            copies.put(storage, copy);
        }
    }

    /** The storage of all streams that write to the journal of {@code lane}, whether they run or not. */
    List<FileStorage> journaledOn(LaneResources lane) {
        Set<StreamStorage> all = new HashSet<>(placed.values());
        all.addAll(copies.keySet());
        return all.stream()
                .filter(storage -> storage instanceof FileStorage files && files.log() == lane.local())
                .map(FileStorage.class::cast)
                .toList();
    }

    /**
     * The copies of the streams that {@link #journaledOn} finds. Called on that lane.
     *
     * @throws IllegalStateException if one runs but is not in the registry of one of the {@code accounts}
     */
    List<StreamReplica> copiesOn(LaneResources lane, Collection<JetStreamAccount> accounts) {
        Map<StreamStorage, StreamEntry> entries = new HashMap<>();
        for (JetStreamAccount account : accounts) {
            for (StreamEntry entry : account.snapshot()) {
                Stream stream = entry.stream();
                StreamStorage storage = stream == null ? null : placed.get(stream);
                if (storage != null) {
                    entries.put(storage, entry);
                }
            }
        }
        return journaledOn(lane).stream()
                .map(storage -> copyOf(storage, entries.get(storage)))
                .sorted(BY_NAME)
                .toList();
    }

    private StreamReplica copyOf(FileStorage storage, @Nullable StreamEntry entry) {
        StreamConsumers consumers = entry == null ? null : entry.consumers();
        StreamReplica known = copies.get(storage);
        if (known != null && (entry != null || known.stream() == null)) {
            return known;
        }
        if (entry == null || consumers == null) {
            throw new IllegalStateException("stream " + storage.store().name() + " is being created or deleted");
        }
        return StreamReplica.ofRunning(this, entry, consumers);
    }

    /** Visits the consumers on {@code lane}, whether their streams run here or not. Called on that lane. */
    void forEachConsumerOn(
            LaneResources lane,
            Collection<JetStreamAccount> accounts,
            BiConsumer<ConsumerState, ConsumerStore> visitor) {
        for (JetStreamAccount account : accounts) {
            for (StreamEntry entry : account.snapshot()) {
                StreamConsumers running = entry.consumers();
                StreamStorage storage = running == null ? null : placed.get(running.stream());
                if (running != null && storage != null && storage.lane() == lane) {
                    running.all()
                            .forEach(each -> visitor.accept(
                                    each.consumer().state(), each.consumer().store()));
                }
            }
        }
        copies.forEach((storage, copy) -> {
            if (storage.lane() == lane) {
                copy.forEachStoppedConsumer(visitor);
            }
        });
    }

    /** The streams on {@code lane}. */
    List<Stream> placedOn(LaneResources lane) {
        List<Stream> streams = new ArrayList<>();
        placed.forEach((stream, storage) -> {
            if (storage.lane() == lane) {
                streams.add(stream);
            }
        });
        return streams;
    }
}
