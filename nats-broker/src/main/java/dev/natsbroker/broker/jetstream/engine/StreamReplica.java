package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.FileStorage;
import dev.natsbroker.broker.jetstream.engine.storage.StoppedConsumer;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.StreamStorage;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.RemovalListener;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.stream.ReplicaReader;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.read.HeldGet;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This server's copy of a stream that can be stopped and restarted: the store, and the stream on top of it while it runs here. Used for every
 * stream of a cluster, and for streams whose account has lost JetStream. Owned by its lane, except where noted.
 */
public final class StreamReplica {

    private final LaneStores stores;
    private volatile StreamStorage storage;
    private final String account;
    private final String name;
    private final Instant created;
    private final boolean isMemory;
    private volatile String assignment;
    private volatile @Nullable StreamEntry entry;
    private @Nullable StreamConsumers running;
    /** The consumers that the store does not persist, while the stream is stopped. */
    private List<StoppedConsumer> unstored = List.of();

    private boolean isClosed;
    /** Whether its store is abandoned, and waits for a recovery. */
    private boolean isSuspended;

    private Supplier<@Nullable ClusterInfo> servers = LaneStores.NO_CLUSTER;

    StreamReplica(LaneStores stores, StreamStorage storage, StreamDefinition definition) {
        this.stores = stores;
        this.storage = storage;
        this.account = definition.account();
        this.name = definition.config().name();
        this.created = definition.created();
        this.isMemory = definition.config().storage() == StorageType.MEMORY;
        this.assignment = definition.assignment();
        stores.holds(storage, this);
    }

    /** A stopped stream whose store was opened for its lane's journal. Thread-safe. */
    static StreamReplica ofRecovered(LaneStores stores, JetStreamRecovery.Recovered recovered) {
        FileStorage storage = new FileStorage(recovered.lane(), recovered.lane().local(), recovered.store());
        StreamReplica copy = new StreamReplica(stores, storage, recovered.definition());
        copy.change(() -> copy.storage.begin(copy.definition().config()));
        return copy;
    }

    /** Stops a stream of a registry. Called on the control lane. */
    static CompletableFuture<StreamReplica> ofStopped(LaneStores stores, StreamEntry running) {
        return running.ask(consumers -> {
            StreamReplica copy = ofRunning(stores, running, consumers);
            copy.stop();
            return copy;
        });
    }

    /** The copy of a stream of a registry. Called on the stream's lane. */
    static StreamReplica ofRunning(LaneStores stores, StreamEntry running, StreamConsumers consumers) {
        StreamStorage storage = stores.storageOf(consumers.stream());
        StreamReplica copy = new StreamReplica(stores, storage, storage.definition());
        copy.runs(running, consumers);
        return copy;
    }

    /** The name of the account; callable from any thread. */
    public String account() {
        return account;
    }

    /** The name of the stream; callable from any thread. */
    public String name() {
        return name;
    }

    /** When the stream was created; callable from any thread. */
    public Instant created() {
        return created;
    }

    /** Whether it counts as a memory stream; callable from any thread. */
    public boolean isMemory() {
        return isMemory;
    }

    /** See {@link StreamDefinition#assignment}; callable from any thread. */
    public String assignment() {
        return assignment;
    }

    /** The running stream, or null; callable from any thread. */
    public @Nullable StreamEntry entry() {
        return entry;
    }

    /** The messages. */
    public StreamStore store() {
        return storage.store();
    }

    /** The stream's stored metadata. */
    public StreamDefinition definition() {
        return storage.definition();
    }

    /** Runs {@code work} on the lane; the future completes there, once all that the copy holds then is durable. Thread-safe. */
    public <T> CompletableFuture<T> ask(Supplier<T> work) {
        return storage.lane().lane().submit(() -> {
            if (isClosed || isSuspended) {
                throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
            }
            T result = work.get();
            return storage.shared().commits().future(storage.logPosition(), result);
        });
    }

    /** Runs {@code work} like {@link #ask}, without a result. */
    public CompletableFuture<Boolean> change(Runnable work) {
        return ask(() -> {
            work.run();
            return true;
        });
    }

    /** Records that a cluster has adopted this existing stream. */
    public void assign(String given) {
        StreamConfig config = definition().config();
        storage.begin(config);
        storage.save(new StreamDefinition(account, created, config, given));
        assignment = given;
    }

    /** Fails with 10008 while the store is being repaired. */
    public void requireComplete() {
        if (!store().isComplete()) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
    }

    /** Starts the stream, and adds it to its account's registry. */
    public StreamConsumers start(JetStreamAccount owner, Supplier<@Nullable ClusterInfo> cluster) {
        requireComplete();
        StreamEntry replaced = entry;
        servers = cluster;
        StreamDefinition definition = definition();
        StreamEntry made = new StreamEntry(owner, definition.config(), created);
        Stream stream = stores.place(storage, owner, definition, cluster);
        StreamConsumers consumers = new StreamConsumers(made, stream);
        runs(made, consumers);
        try {
            consumers().forEach(consumers::resume);
            stream.start();

        } catch (RuntimeException e) {
            if (replaced == null) {
                stop();
            } else {
                halt(this::resign);
                entry = replaced;
            }
            throw e;
        }
        owner.context().lane().execute(() -> {
            if (replaced != null) {
                owner.forget(replaced); // in the same task, so that no request finds the stream missing
            }
            owner.register(made);
            made.opened(stream, consumers);
        });
        return consumers;
    }

    private void runs(StreamEntry registered, StreamConsumers consumers) {
        stores.stopped().remove(this);
        entry = registered;
        running = consumers;
    }

    /** Creates a reader that serves direct gets from the store while the stream does not run here. */
    public ReplicaReader newReader(JetStreamAccount owner, StreamConfig config, Consumer<HeldGet> holder) {
        AccountOnLane host = stores.hostOf(storage, owner, config, LaneStores.NO_CLUSTER);
        return new ReplicaReader(
                storage.shared(), host, config, store(), () -> !isClosed && store().isComplete(), holder);
    }

    /** The stream if it runs here, or null. */
    public @Nullable Stream stream() {
        return running == null ? null : running.stream();
    }

    /** Whether a change that other replicas apply atomically is only partly done. */
    public boolean isInMidChange() {
        return running != null && running.stream().purges().isRunning();
    }

    /** Has other servers stop sending requests to the stream; {@link #stop} has to follow. */
    public void withdraw() {
        if (running != null) {
            running.stream().host().withdraw();
        }
    }

    /** Stops the stream if it runs; it can be started again, here or elsewhere. */
    public void stop() {
        end(this::resign);
        if (!isClosed && !storage.isReplicated()) {
            stores.stopped().add(this);
        }
    }

    private void resign(StreamConsumers consumers) {
        unstored = consumers.resign().stream()
                .filter(kept -> kept.store() == ConsumerStore.NONE
                        && !kept.definition().config().direct())
                .toList();
    }

    /** Stops the stream and gives up its store, whose log has failed. It stays in the registry, where requests fail with 10008. */
    void suspend() {
        if (!isSuspended) {
            isSuspended = true;
            if (entry != null) {
                entry.markSuspended();
            }
            stores.stopped().remove(this);
            halt(this::resign);
            storage.lane().lane().runSafely(fileStore()::abandon);
        }
    }

    /** Continues with the recovered store; the stream runs again if it did. */
    void resume(FileStorage recovered) {
        stores.holds(storage, null);
        storage = recovered;
        stores.holds(recovered, this);
        isSuspended = false;
        recovered.begin(definition().config());
        StreamEntry registered = entry;
        if (registered != null && registered.account().isEnabled()) {
            start(registered.account(), servers);
        } else {
            stop();
        }
    }

    /** Where a file stream is stored. */
    Path directory() {
        return fileStore().directory();
    }

    private FileStreamStore fileStore() {
        return ((FileStorage) storage).store();
    }

    /**
     * Stops the stream, and rejects all further operations.
     *
     * @param isDeleted whether clients are notified that the stream is deleted
     */
    public void close(boolean isDeleted) {
        isClosed = true;
        stores.holds(storage, null);
        stores.stopped().remove(this);
        end(isDeleted ? StreamConsumers::deleteStream : StreamConsumers::resign);
    }

    private void end(Consumer<StreamConsumers> how) {
        StreamEntry registered = entry;
        if (registered != null) {
            registered
                    .account()
                    .context()
                    .lane()
                    .execute(() -> registered.account().forget(registered));
            entry = null;
            halt(how);
        }
    }

    private void halt(Consumer<StreamConsumers> how) {
        StreamConsumers consumers = running;
        if (consumers != null) {
            running = null;
            storage.lane().lane().runSafely(() -> how.accept(consumers));
            stores.forget(consumers.stream());
            store().onRemoval(RemovalListener.NOBODY);
        }
    }

    /** The consumers of a stream that does not run. */
    public List<StoppedConsumer> consumers() {
        List<StoppedConsumer> all = new ArrayList<>(storage.consumers());
        all.addAll(unstored);
        return all;
    }

    /** Visits the consumers of a stream that does not run, without parsing their definitions. */
    void forEachStoppedConsumer(BiConsumer<ConsumerState, ConsumerStore> visitor) {
        if (running == null && !isSuspended) {
            if (storage instanceof FileStorage files) {
                files.store().forEachConsumer((state, store) -> visitor.accept((ConsumerState) state, store));
            }
            unstored.forEach(kept -> visitor.accept(kept.state(), kept.store()));
        }
    }

    /** Replaces the configuration of a stream that does not run. */
    public void configure(StreamConfig config) {
        storage.save(definition().with(config));
    }

    /** Replaces the consumers of a stream that does not run. */
    public void replaceConsumers(Map<ConsumerDefinition, ConsumerState> others) {
        store().beginGroup();
        try {
            storage.consumers().forEach(kept -> kept.store().delete());
            unstored = others.entrySet().stream()
                    .map(each -> new StoppedConsumer(
                            each.getKey(), each.getValue(), storage.consumerStore(each.getKey(), each.getValue())))
                    .filter(kept -> kept.store() == ConsumerStore.NONE)
                    .toList();
        } finally {
            store().endGroup();
        }
    }

    StreamStorage storage() {
        return storage;
    }
}
