package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.blob.StubWriter;
import dev.natsbroker.broker.jetstream.engine.StreamHosting;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.peer.ReplicaProgress;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.ImportedFolders;
import dev.natsbroker.broker.jetstream.replica.LeaderTerm;
import dev.natsbroker.broker.jetstream.replica.Manifest;
import dev.natsbroker.broker.jetstream.replica.Replica;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.jetstream.replica.ReplicaState;
import dev.natsbroker.broker.jetstream.store.StoreDamage;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.vitals.RecentDurations;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This server's replica of a group of streams. The leader runs them as a standalone server does, and responds when their effects are
 * committed; the followers apply these effects to their stores as a recovery does. Owned by its lane, except where noted.
 */
public final class StreamGroup implements ReplicaState {

    private static final Duration TIDY_INTERVAL = Duration.ofSeconds(5);

    private final ReplicaContext context;
    private final StreamHosting hosting;
    private final Lane lane;
    private final RecentDurations times;
    private final GroupHost host;
    private final Replica replica;
    private final Call<ReadIndex.Question, ReadIndex> readIndex;
    private final Call<RepairPages.Question, byte[]> repairPage;
    private final ReadBarrier barrier;
    private final FollowerReads reads;
    private final StoreExports exports;
    private final StoreImports imports;

    /** The numbers of the stores that other groups are exporting to this one, on their lanes. */
    private final Set<Long> arriving = ConcurrentHashMap.newKeySet();

    private volatile @Nullable GroupStores stores;
    private @Nullable GroupLeader lead;

    /** A group that does nothing until its {@link #replica} is opened. */
    public StreamGroup(
            ReplicaContext context,
            StreamHosting hosting,
            String name,
            Path directory,
            RecentDurations times,
            GroupHost host) {
        this.context = context;
        this.hosting = hosting;
        this.lane = hosting.nextLane();
        this.times = times;
        this.host = host;
        this.replica = new Replica(context, lane, name, directory, this);
        this.readIndex = ReadIndex.CALL.about(name);
        this.repairPage = RepairPages.CALL.about(name);
        this.barrier = new ReadBarrier(context, lane, replica, readIndex, this::committedPosition);
        this.reads = new FollowerReads(
                lane, barrier, () -> stores, host::drain, context.budgets().heldGets());
        this.exports = new StoreExports(context, lane, replica, () -> stores);
        this.imports = new StoreImports(ImportedFolders.of(context.disk(), directory));
    }

    /** The direct gets that this server answers while it does not lead. Thread-safe. */
    public FollowerReads reads() {
        return reads;
    }

    /** Exports stores to other groups of this server. Thread-safe. */
    public StoreExports exports() {
        return exports;
    }

    /** Has {@code export} write a store for this group, unless the log has imported that already. Thread-safe. */
    CompletableFuture<Void> receive(long number, Function<StoreImports, CompletableFuture<Void>> export) {
        arriving.add(number); // before the check: the cleanup checks in the other order
        return Retries.guarded(() ->
                        copy(number) == null ? export.apply(imports) : CompletableFuture.<Void>completedFuture(null))
                .whenComplete((done, failure) -> arriving.remove(number));
    }

    /** The description of an export that waits for this group, for a leader that has none itself. Thread-safe. */
    public CompletableFuture<byte[]> describeExport(long number) {
        return context.read(lane, () -> Optional.ofNullable(imports.describe(number)))
                .thenApply(entry -> Codec.encode(entry.orElseThrow(JetStreamError.CLUSTER_NOT_AVAILABLE::toException)));
    }

    /** How complete the store with a number is; fails with 10008 if there is none. Has a finished repair saved soon. Thread-safe. */
    public CompletableFuture<Completeness> completenessOf(long number) {
        return lane.ask(() -> {
            GroupStores loaded = stores;
            FileStreamStore store = loaded == null || !loaded.hasApplied(0) ? null : loaded.store(number);
            if (loaded == null || store == null) {
                throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
            }
            boolean isSaved = loaded.repairs().isSaved(number);
            if (store.isComplete() && !isSaved) {
                replica.requestCheckpoint();
            }
            StoreDamage damage = store.damage();
            return new Completeness(
                    store.isComplete() && isSaved,
                    damage != null && damage.messages() > 0,
                    store.repair().missingMessages());
        });
    }

    private long committedPosition() {
        GroupStores loaded = stores;
        return loaded == null ? -1 : loaded.log().durablePosition();
    }

    private CompletableFuture<ReadIndex> answer(ReadIndex.Question question) {
        return lead == null ? Retries.unavailable() : ReadIndex.of(loaded(), replica.log(), question);
    }

    /** The replica that keeps the streams in sync with the log. Thread-safe. */
    public Replica replica() {
        return replica;
    }

    /** The streams that this server holds now. Thread-safe. */
    public List<StreamReplica> copies() {
        GroupStores loaded = stores;
        return loaded == null ? List.of() : loaded.copies();
    }

    /** The stream with this store number, or null. Thread-safe. */
    public @Nullable StreamReplica copy(long number) {
        GroupStores loaded = stores;
        return loaded == null ? null : loaded.copy(number);
    }

    /** The progress reported to the other servers. Thread-safe. */
    public ReplicaProgress progress() {
        GroupStores loaded = stores;
        return new ReplicaProgress(
                replica.completeAt(),
                loaded == null ? Map.of() : loaded.repairs().missingMessages());
    }

    /** Why the store with a number cannot be served from here, or null. Thread-safe. */
    public @Nullable String problemOf(long number) {
        GroupStores loaded = stores;
        return loaded == null ? null : loaded.repairs().problemOf(number);
    }

    /** Makes the streams reject messages, to leave space for logging deletions. Thread-safe. */
    public void full(boolean isFull) {
        GroupStores loaded = stores;
        if (loaded != null) {
            loaded.log().full(isFull);
        }
    }

    private GroupStores loaded() {
        return Objects.requireNonNull(stores, "The stores are not loaded");
    }

    @Override
    public CompletableFuture<Void> load(Path directory, Manifest manifest, boolean scrubs) {
        if (manifest.erasedUpTo() == null) {
            replica.eraseLog(); // an older release has left erased messages in it
        }
        return context.read(lane, () -> GroupNote.of(manifest)).thenCompose(note -> {
            GroupStores loading =
                    new GroupStores(context, hosting, lane, replica, host, directory, note, times, arriving::contains);
            stores = loading;
            return loading.open(note, scrubs).thenRun(() -> {
                Retries attempts = new Retries(context.clusterClock(), lane);
                context.calls().answer(repairPage, lane, question -> RepairPages.answer(loading, attempts, question));
                tidy(loading);
            });
        });
    }

    private void tidy(GroupStores loaded) {
        if (stores == loaded) {
            context.clusterClock().after(TIDY_INTERVAL, lane, () -> tidy(loaded));
            loaded.tidy(hosting.setup().clock().epochNanos());
        }
    }

    @Override
    public Manifest rebase(@Nullable Manifest own, Manifest other) {
        GroupNote old = own == null ? null : GroupNote.of(own);
        GroupNote note = GroupNote.of(other).rebase(old);
        if (old != null) {
            Set<Long> dropped = old.latest().keySet();
            dropped.removeAll(note.latest().keySet());
            host.formerCopies().preserve(imports.folders().data(), dropped);
        }
        // The part of the log that is skipped may have erased messages.
        return new Manifest(
                other.mark(), other.folders(), Codec.encode(note), other.mark().index());
    }

    @Override
    public boolean isComplete() {
        GroupStores loaded = stores;
        return loaded != null && loaded.isComplete();
    }

    /** {@inheritDoc} A replica that is catching up acknowledges entries of streams that it cannot serve yet, so it does not count here. */
    @Override
    public boolean mayForget(long index) {
        return countComplete(index) > host.servers().size() / 2;
    }

    @Override
    public boolean isAppliedEverywhere(long index) {
        return countComplete(index) == host.servers().size();
    }

    private int countComplete(long index) {
        int complete = 0;
        for (String server : host.servers()) {
            long completeAt = server.equals(context.self())
                    ? replica.completeAt()
                    : context.livePeers().progressOf(server, replica.group()).completeAt();
            complete += completeAt >= index ? 1 : 0;
        }
        return complete;
    }

    @Override
    public StubWriter stubWriter(BlobFiles blobs) {
        return new StubWriter(blobs, Block.HEADER_BYTES);
    }

    @Override
    public CompletableFuture<Void> apply(List<ByteBuffer> blocks) {
        return loaded().apply(blocks).thenRun(barrier::release);
    }

    @Override
    public void lead(LeaderTerm term) {
        loaded().log().lead(term);
        lead = new GroupLeader(lane, loaded(), term.number());
        context.calls().answer(readIndex, lane, this::answer);
        host.leading(lead);
    }

    @Override
    public boolean depose() {
        Objects.requireNonNull(lead).end();
        lead = null;
        context.calls().forget(readIndex);
        host.deposed();
        boolean isAtRest = loaded().isAtRest();
        if (!isAtRest) {
            loaded().abandon();
        }
        loaded().log().lead(null);
        return isAtRest;
    }

    @Override
    public @Nullable Capture capture() {
        return loaded().capture();
    }

    @Override
    public CompletableFuture<Void> unload() {
        GroupStores loaded = stores;
        stores = null;
        context.calls().forget(repairPage);
        return loaded == null ? CompletableFuture.completedFuture(null) : loaded.close();
    }
}
