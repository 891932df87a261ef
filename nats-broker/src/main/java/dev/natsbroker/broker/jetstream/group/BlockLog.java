package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.engine.log.LogWindow;
import dev.natsbroker.broker.jetstream.journal.JournalFailedException;
import dev.natsbroker.broker.jetstream.journal.JournalFigures;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset;
import dev.natsbroker.broker.jetstream.journal.SharedLog;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.replica.LeaderTerm;
import dev.natsbroker.broker.jetstream.replica.ReplicaBudgets;
import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.vitals.RecentDurations;
import dev.natsbroker.broker.vitals.Timings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The log of a group as its stores see it. On the leader it batches their effects into {@linkplain Block blocks}: while one is in flight, the
 * next one grows. A block ends only between two tasks of the lane, so that related effects commit atomically. Owned by the lane.
 */
final class BlockLog implements SharedLog, LogWindow {

    /** Receives the log's notifications for its group. */
    interface Listener {

        /** Everything up to {@code position} is committed. */
        void durable(long position);

        /** A store has found damage. Called in the middle of its work, and on any thread while it is opened. */
        void damaged(long asset, boolean isInGroup);

        /** A store has failed. Called on any thread, perhaps in the middle of a change. */
        void failed(Throwable cause);

        /** See {@link dev.natsbroker.broker.runtime.ServerLog#caught}. Any thread. */
        default void caught(Throwable failure) {}

        /** See {@link BlockLog#eraseEntries}. Called on any thread while a store is opened. */
        void erased();

        /** See {@link BlockLog#requestCheckpoint}. */
        void checkpointRequested();
    }

    private static final int BUFFER_BYTES = 4 << 10;
    private static final int KEPT_BUFFER_BYTES_MAX = 2 << 20;
    /** A block of this size does not wait for the one before it. */
    private static final int FULL_BYTES = 256 << 10;

    private static final int UNCONFIRMED_BLOCKS_MAX = 3;
    private static final long UNCONFIRMED_BYTES_MAX = 8 << 20;
    /**
     * Consumers may deliver for this long after the proposal of a block that was then confirmed: a leader that cannot log deliveries must not
     * make many.
     */
    private static final Duration LEASE = Duration.ofMillis(250);

    /** How long deliveries and acknowledgements that no client waits for are batched. */
    private static final Duration UNAWAITED_DELAY = Duration.ofMillis(10);

    /** For this long after a stream has written, the other streams leave capacity for its next message. */
    private static final Duration SHARED_TIME = Duration.ofSeconds(10);

    private final ClusterClock clusterClock;
    private final Executor lane;
    private final Listener listener;
    private final BlobFiles blobs;
    private final RecentDurations times;
    private final CommitDelay delay;
    private final ServerBudget.Part unconfirmed;
    private final ServerBudget.Part buffer;
    private long unconfirmedBytesMax = UNCONFIRMED_BYTES_MAX;

    private ByteBuffer gathered = emptyBlock(BUFFER_BYTES);
    private int gatheredEntries;
    private @Nullable LeaderTerm term;
    private long position;
    private long durable;
    private long leaseEndNanos;
    private long lastCommitNanos;
    private long confirmedProposalNanos;
    private boolean areCommitsSlow;
    private long lastWriter;
    private long writerChangedAt;
    private boolean hasWriterChanged;
    private boolean isShared;
    private boolean isDelaying;
    private boolean isOverdue;
    private boolean isClosed;
    private volatile boolean isFull;
    private volatile boolean hasFailed;

    BlockLog(
            ClusterClock clusterClock,
            Executor lane,
            long position,
            BlobFiles blobs,
            RecentDurations times,
            ReplicaBudgets budgets,
            Listener listener) {
        this.clusterClock = clusterClock;
        this.lane = lane;
        this.position = position;
        this.durable = position;
        this.blobs = blobs;
        this.times = times;
        this.delay = new CommitDelay(clusterClock, lane);
        this.unconfirmed = budgets.unconfirmed().newPart();
        this.buffer = budgets.blockBuffers().newPart();
        this.listener = listener;
    }

    private static ByteBuffer emptyBlock(int capacity) {
        return ByteBuffer.allocate(capacity).position(Block.HEADER_BYTES);
    }

    /** A follower has applied the committed entries up to here. */
    void followed(long to) {
        position = to;
        confirmed(to);
    }

    /** Accepts entries during a term; null ends the term. */
    void lead(@Nullable LeaderTerm present) {
        term = present;
        leaseEndNanos = clusterClock.nanoTime();
        confirmedProposalNanos = leaseEndNanos;
    }

    /** Accepts no more entries, and discards those not yet proposed. Thread-safe. */
    void abandon() {
        hasFailed = true;
    }

    /** Called when the stores are closed. */
    void leaveBudgets() {
        isClosed = true;
        unconfirmed.hold(0);
        buffer.hold(0);
    }

    /** Runs once per batch and block, so that a message touches nothing that the groups share. */
    private void reviewBudgets() {
        if (isClosed) {
            return;
        }
        unconfirmed.hold(position - durable);
        unconfirmedBytesMax = unconfirmed.limit(UNCONFIRMED_BYTES_MAX);
        if (position == durable && gathered.capacity() > Math.max(BUFFER_BYTES, buffer.limit(KEPT_BUFFER_BYTES_MAX))) {
            gathered = emptyBlock(BUFFER_BYTES);
        }
        buffer.hold(gathered.capacity() - BUFFER_BYTES);
    }

    void full(boolean lacksSpace) {
        isFull = lacksSpace;
    }

    @Override
    public long append(long asset, byte type, byte[] bytes, int offset, int length) {
        if (term == null || hasFailed) {
            throw new JournalFailedException(
                    "This server does not lead the stream", JetStreamError.CLUSTER_NOT_AVAILABLE.toException());
        }
        int size = Block.ENTRY_HEADER_BYTES + length;
        if (gathered.remaining() < size) {
            gathered = ByteBuffer.allocate(Math.max(gathered.position() + size, 2 * gathered.capacity()))
                    .put(gathered.flip());
        }
        gathered.putInt(length).put(type).putLong(asset).put(bytes, offset, length);
        gatheredEntries++;
        position += size;
        if (asset != lastWriter && type > 0) {
            hasWriterChanged = lastWriter != 0;
            isShared = hasWriterChanged;
            lastWriter = asset;
        } else if (asset == lastWriter && type == Block.DROP) {
            lastWriter = 0; // a stream that is made again shares nothing with its predecessor
        }
        return position;
    }

    @Override
    public void commit(boolean awaited) {
        int bytes = gathered.position() - Block.HEADER_BYTES;
        if (bytes == 0 || term == null) {
            return;
        }
        reviewBudgets();
        if (bytes >= FULL_BYTES
                ? term.unconfirmed() < UNCONFIRMED_BLOCKS_MAX
                : (awaited || isOverdue) && term.unconfirmed() == 0 && !delay.holds(gatheredEntries)) {
            propose();
        } else if (!awaited && !isDelaying) {
            isDelaying = true;
            clusterClock.after(UNAWAITED_DELAY, lane, () -> {
                isDelaying = false;
                isOverdue = true;
            });
        }
    }

    /** Proposes the current block. */
    void propose() {
        int bytes = gathered.position() - Block.HEADER_BYTES;
        if (bytes == 0 || term == null || hasFailed) {
            return;
        }
        long end = position;
        long begun = clusterClock.nanoTime();
        byte[] block = Arrays.copyOf(gathered.putLong(0, end - bytes).array(), gathered.position());
        gathered = gathered.capacity() > KEPT_BUFFER_BYTES_MAX
                ? emptyBlock(BUFFER_BYTES)
                : gathered.position(Block.HEADER_BYTES);
        int entries = gatheredEntries;
        gatheredEntries = 0;
        isOverdue = false;
        reviewWriters(begun);
        LeaderTerm proposer = term;
        proposer.propose(block).thenRun(() -> {
            renewLease(begun, proposer);
            delay.committed(entries, lastCommitNanos);
            confirmed(end);
        });
    }

    /** Runs once per block, to avoid reading the clock for each message. */
    private void reviewWriters(long now) {
        if (hasWriterChanged) {
            hasWriterChanged = false;
            writerChangedAt = now;
        } else if (now - writerChangedAt > SHARED_TIME.toNanos()) {
            isShared = false;
        }
    }

    @Override
    public boolean isShared() {
        return isShared;
    }

    @Override
    public boolean isBlockFull() {
        return gathered.position() - Block.HEADER_BYTES >= FULL_BYTES;
    }

    @Override
    public long blockStart() {
        return position + Block.HEADER_BYTES - gathered.position();
    }

    /**
     * If all commits take longer than the lease, consumers still deliver for as long as the log guarantees that no other server leads. A
     * single commit that a pause has delayed extends nothing.
     */
    private void renewLease(long proposedAt, LeaderTerm proposer) {
        long took = clusterClock.nanoTime() - proposedAt;
        long usual = Math.min(took, lastCommitNanos);
        long wanted = Math.max(LEASE.toNanos(), usual + usual / 4);
        leaseEndNanos = proposedAt + Math.min(wanted, took + proposer.lease().toNanos());
        lastCommitNanos = took;
        confirmedProposalNanos = proposedAt;
        areCommitsSlow = usual >= LEASE.toNanos();
        times.add(proposedAt, proposedAt + took);
    }

    @Override
    public boolean claimLease() {
        if (clusterClock.nanoTime() - leaseEndNanos < 0) {
            return true;
        }
        if (!hasFailed && gathered.position() == Block.HEADER_BYTES) {
            probe();
        }
        return false;
    }

    /** {@inheritDoc} Where commits are slow, a leader would be in doubt most of the time, so it never is. */
    @Override
    public boolean isInDoubt() {
        boolean isInDoubt = term != null
                && !hasFailed
                && !areCommitsSlow
                && clusterClock.hasPassed(LEASE, confirmedProposalNanos)
                && term.lease().isZero();
        if (isInDoubt && position == durable) {
            probe();
            propose();
        }
        return isInDoubt;
    }

    /** Appends an entry that changes nothing. */
    void probe() {
        append(0, Block.PROBE, gathered.array(), 0, 0);
    }

    private void confirmed(long to) {

        durable = to;
        reviewBudgets();
        listener.durable(to);
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public BlobFiles blobs() {
        return blobs;
    }

    @Override
    public long durablePosition() {
        return durable;
    }

    @Override
    public boolean isOverloaded() {
        return position - durable > unconfirmedBytesMax;
    }

    @Override
    public boolean isFull() {
        return isFull;
    }

    @Override
    public boolean hasFailed() {
        return hasFailed;
    }

    @Override
    public void caught(Throwable failure) {
        listener.caught(failure);
    }

    @Override
    public void assetFailed(Throwable cause) {
        abandon();
        listener.failed(cause);
    }

    @Override
    public void requestCheckpoint() {
        listener.checkpointRequested();
    }

    @Override
    public void eraseEntries() {
        listener.erased();
    }

    @Override
    public boolean hasReplicas() {
        return true;
    }

    @Override
    public void assetDamaged(long asset, boolean isInGroup) {
        listener.damaged(asset, isInGroup);
    }

    /** {@inheritDoc} The group knows its stores from the log itself. */
    @Override
    public void register(JournaledAsset asset) {}

    @Override
    public void unregister(JournaledAsset asset) {}

    @Override
    public JournalFigures figures() {
        Timings commits = times.timings();
        return new JournalFigures(commits.count(), commits.totalNanos(), 0, position - durable, isOverloaded(), isFull);
    }

    @Override
    public void close(Runnable whenClosed) {
        abandon();
        whenClosed.run();
    }
}
