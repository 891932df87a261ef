package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.engine.StreamCopy;
import dev.natsbroker.broker.jetstream.engine.StreamHosting;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.peer.Attempts;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.replica.DamagedReplicaException;
import dev.natsbroker.broker.jetstream.replica.Manifest;
import dev.natsbroker.broker.jetstream.replica.Replica;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.jetstream.replica.ReplicaState;
import dev.natsbroker.broker.jetstream.replica.Term;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.lane.Lane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This server's replica of a group of streams. The leader runs them as a single server does, and answers when their effects are committed; the
 * followers apply these effects to their stores as a recovery does. Owned by its lane, except where noted.
 */
public final class StreamGroup implements ReplicaState {

    /** Is notified on the group's lane. */
    public interface Listener {

        /** This server leads the group. */
        void leading(GroupLead lead);

        /** It leads no more, and the streams have stopped. */
        void deposed();

        /** Subscriptions were withdrawn: completes, on any thread, when what other servers have sent to them has arrived. */
        CompletableFuture<Void> drain();
    }

    private static final Duration TIDY_INTERVAL = Duration.ofSeconds(5);

    private final ReplicaContext context;
    private final StreamHosting hosting;
    private final Lane lane;
    private final CommitTimes times;
    private final Listener listener;
    private final Replica replica;
    private final Call<ReadIndex.Question, ReadIndex> readIndex;
    private final ReadBarrier barrier;
    private final FollowerReads reads;
    private volatile @Nullable GroupStores stores;
    private @Nullable GroupLead lead;

    /** A group that does nothing until its {@link #replica} is opened. */
    public StreamGroup(
            ReplicaContext context,
            StreamHosting hosting,
            String name,
            Path directory,
            CommitTimes times,
            Listener listener) {
        this.context = context;
        this.hosting = hosting;
        this.lane = hosting.nextLane();
        this.times = times;
        this.listener = listener;
        this.replica = new Replica(context, lane, name, directory, this);
        this.readIndex = ReadIndex.CALL.about(name);
        this.barrier = new ReadBarrier(context, lane, replica, readIndex, this::committedPosition);
        this.reads = new FollowerReads(lane, barrier, () -> stores, listener::drain);
    }

    /** The direct gets that this server answers while it does not lead. Thread-safe. */
    public FollowerReads reads() {
        return reads;
    }

    private long committedPosition() {
        GroupStores loaded = stores;
        return loaded == null ? -1 : loaded.log().durablePosition();
    }

    private CompletableFuture<ReadIndex> answer(ReadIndex.Question question) {
        return lead == null ? Attempts.unavailable() : ReadIndex.of(loaded(), replica.log(), question);
    }

    /** What keeps the streams in step with the log. Thread-safe. */
    public Replica replica() {
        return replica;
    }

    /** The streams that this server holds now. Thread-safe. */
    public List<StreamCopy> copies() {
        GroupStores loaded = stores;
        return loaded == null ? List.of() : loaded.copies();
    }

    /** One of them by its number, or null. Thread-safe. */
    public @Nullable StreamCopy copy(long number) {
        GroupStores loaded = stores;
        return loaded == null ? null : loaded.copy(number);
    }

    /** Has the streams refuse messages, so that there stays space to log deletions. Thread-safe. */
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
    public CompletableFuture<Void> load(Path directory, Manifest manifest, boolean toleratesDamage) {
        return context.read(lane, () -> GroupNote.of(manifest)).thenCompose(note -> {
            GroupStores loading = new GroupStores(context, hosting, lane, replica, directory, note, times);
            stores = loading;
            return loading.open(note.stores(), toleratesDamage).thenRun(() -> tidy(loading));
        });
    }

    private void tidy(GroupStores loaded) {
        if (stores == loaded) {
            context.pace().after(TIDY_INTERVAL, lane, () -> tidy(loaded));
            loaded.tidy(hosting.setup().clock().epochNanos());
        }
    }

    @Override
    public void verify(Path directory, Manifest manifest) throws IOException {
        new StoreFolders(hosting.fileContext(new Inspection()), directory)
                .open(GroupNote.of(manifest).stores(), opened -> {
                    try (FileStreamStore store = opened.store()) {
                        StoreFolders.readAll(store);
                    }
                });
    }

    @Override
    public CompletableFuture<Void> apply(List<ByteBuffer> blocks) {
        return loaded().apply(blocks).thenRun(barrier::release);
    }

    @Override
    public void lead(Term term) {
        loaded().log().lead(term);
        lead = new GroupLead(lane, loaded(), term.number());
        context.calls().answer(readIndex, lane, this::answer);
        listener.leading(lead);
    }

    @Override
    public boolean depose() {
        Objects.requireNonNull(lead).end();
        lead = null;
        context.calls().forget(readIndex);
        listener.deposed();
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
        return loaded == null ? CompletableFuture.completedFuture(null) : loaded.close();
    }

    /** The log of stores that are only read. */
    private static final class Inspection implements CommandLog {

        @Override
        public long append(long asset, byte type, byte[] bytes, int offset, int length) {
            throw new IllegalStateException("A store that is being verified does not change");
        }

        @Override
        public long position() {
            return 0;
        }

        @Override
        public void assetDamaged(String finding) {
            throw new DamagedReplicaException(finding);
        }
    }
}
