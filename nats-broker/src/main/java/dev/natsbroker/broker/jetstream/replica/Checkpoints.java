package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ServerBudget;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state of a replica to its files, one checkpoint at a time, so that the log can be compacted. Files never hold an uncommitted
 * change as part of a checkpoint: a leader's checkpoint waits until what it has captured is committed. Owned by the replica's lane, except
 * where noted.
 */
final class Checkpoints {
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    /** The erasures of this time share a checkpoint. */
    private static final Duration ERASURE_INTERVAL = Duration.ofSeconds(10);

    private static final int UNRELEASED_MAX = 4;

    private final ReplicaScope replica;
    private final ReplicaContext context;
    private final AtomicLong bytesSince = new AtomicLong();
    private final ServerBudget.Part budget;
    private final AtomicBoolean hasErased = new AtomicBoolean();
    private volatile Manifest last = Manifest.EMPTY;
    private volatile @Nullable Instant writtenAt;
    private volatile long writeNanos;
    private volatile boolean isAwaited;
    /** The checkpoints not yet released to the log for compaction. */
    private final Deque<Manifest> unreleased = new ArrayDeque<>();
    /** The latest checkpoint released in this run. */
    private @Nullable Manifest released;

    private long begunAt;
    private long erasureBegunAt;
    private boolean isRequested;
    private boolean isRequestedLater;
    private boolean isRunning;

    Checkpoints(ReplicaScope replica) {
        this.replica = replica;
        this.context = replica.context();
        this.budget = context.budgets().sinceCheckpoint().newPart();
        this.erasureBegunAt = context.clusterClock().nanoTime() - ERASURE_INTERVAL.toNanos();
    }

    /** Records that the state was loaded from this checkpoint. */
    void startAt(Manifest manifest) {
        last = manifest;
        bytesSince.set(0);
        budget.hold(0);
        begunAt = context.clusterClock().nanoTime();
    }

    Manifest last() {
        return last;
    }

    /** The latest checkpoint up to which the log may be compacted, unless that was returned before; else null. */
    @Nullable
    LogPosition release(ReplicaState state) {
        LogPosition mark = null;
        while (!unreleased.isEmpty()
                && state.mayForget(unreleased.element().mark().index())) {
            released = unreleased.remove();
            mark = released.mark();
        }
        return mark;
    }

    /**
     * The checkpoint for a replica that needs one at or after {@code index}: if possible one that a majority has applied. What it skips beyond that
     * might be left on this server alone.
     */
    CompletableFuture<Manifest> toSkipTo(long index) {
        Manifest manifest = released != null && released.mark().index() >= index ? released : last;
        if (manifest.mark().index() < index) {
            request();
            return Retries.unavailable();
        }
        return CompletableFuture.completedFuture(manifest);
    }

    /** Thread-safe. */
    CheckpointStatus status() {
        return new CheckpointStatus(last.mark().index(), bytesSince.get(), writtenAt, writeNanos);
    }

    /** Counts a block that the last checkpoint does not hold. */
    void grown(long bytes) {
        budget.hold(bytesSince.addAndGet(bytes));
    }

    /** Called when the replica is closed, perhaps without a last checkpoint. */
    void close() {
        budget.hold(0);
    }

    private boolean isLogFull() {
        return bytesSince.get() >= budget.limit(context.checkpointBytes());
    }

    void request() {
        isRequested = true;
        hurry();
    }

    /** Notes that something waits for the running checkpoint. */
    void hurry() {
        isAwaited = true;
    }

    /** Whether the running checkpoint is waited for, if only by the next one. Thread-safe. */
    boolean isUrgent() {
        return isAwaited || hasErased.get() || isLogFull();
    }

    void requestLater() {
        isRequestedLater = true;
    }

    /** Has a checkpoint follow soon, and mark the log before it as erased. Thread-safe. */
    void erased() {
        hasErased.set(true);
    }

    boolean isRunning() {
        return isRunning;
    }

    boolean isDue() {
        return !isRunning
                && (isRequested
                        || hasErased.get() && context.clusterClock().hasPassed(ERASURE_INTERVAL, erasureBegunAt)
                        || isLogFull()
                        || (bytesSince.get() > 0 || isRequestedLater)
                                && context.clusterClock().hasPassed(INTERVAL, begunAt));
    }

    /** @param committed completes when all that was captured is committed */
    CompletableFuture<Void> write(ReplicaState.Capture capture, CompletableFuture<LogPosition> committed) {
        isRunning = true;
        isAwaited = isRequested || hasErased.get();
        isRequested = false;
        isRequestedLater = false;
        startAt(last);
        boolean erases = hasErased.getAndSet(false);
        erasureBegunAt = erases ? begunAt : erasureBegunAt;
        return committed
                .thenCompose(mark -> replica.read(() -> write(capture, mark, erases)))
                .thenAccept(written -> {
                    last = written;
                    if (unreleased.size() == UNRELEASED_MAX) {
                        unreleased.removeLast();
                    }
                    unreleased.add(written);
                    writtenAt = context.clock().now();
                    writeNanos = context.clusterClock().nanoTime() - begunAt;
                    capture.done().run();
                })
                .whenComplete((done, failure) -> {
                    isRunning = false;
                    if (failure != null && erases) {
                        erased();
                    }
                });
    }

    private Manifest write(ReplicaState.Capture capture, LogPosition mark, boolean erases) throws IOException {
        capture.write().run();
        Manifest manifest =
                new Manifest(mark, capture.folders(), capture.note().get(), erases ? mark.index() : last.lastErased());
        replica.files().write(manifest);
        return manifest;
    }
}
