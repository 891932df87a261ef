package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.LockSupport;

/** The thread that makes entries durable. Entries that arrive during one fsync are batched for the next. Thread-safe. */
final class Syncer {
    private static final int SETTLE_TICKS = 10;
    /** Settling takes a sync, for which entries wait. On a slow disk it must not take more than this share of the time. */
    private static final int SYNCS_PER_SETTLING = 20;

    private static final int STALL_TENTHS = 10;

    private record Waiter(long index, CompletableFuture<Long> durable) {}

    private final GroupContext group;
    private final NodeTasks tasks;
    private final Runnable onSynced;
    private final LogStore store;
    private final Thread thread;
    private final Deque<Waiter> waiters = new ConcurrentLinkedDeque<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean isStopped;
    private volatile boolean isBusy;
    private volatile long busySinceNanos;
    private volatile long lastSyncNanos;
    private long settledNanos = System.nanoTime();
    private long settledIndex;

    Syncer(GroupContext group, NodeTasks tasks, LogStore store, Runnable onSynced) {
        this.group = group;
        this.tasks = tasks;
        this.store = store;
        this.onSynced = onSynced;
        this.thread = group.newThread("nats-raft-sync", this::run);
    }

    void start() {
        thread.start();
    }

    void wake() {
        LockSupport.unpark(thread);
    }

    /** Callers for the same entry share a future, which saves waking the thread again. */
    CompletableFuture<Long> whenDurable(long index) {
        Waiter latest = waiters.peekLast();
        if (latest != null && latest.index() == index && !latest.durable().isCancelled()) {
            return latest.durable();
        }
        Waiter waiter = new Waiter(index, new CompletableFuture<>());
        waiters.add(waiter);
        wake();
        return waiter.durable();
    }

    /** Called when the log is truncated from {@code index} on, so that the replacement entries are not mistaken for the dropped ones. */
    void dropFrom(long index) {
        for (Waiter waiter : waiters) {
            if (waiter.index() >= index) {
                waiter.durable().cancel(false);
            }
        }
    }

    /** Whether the disk has been unresponsive for so long that another server should lead. */
    boolean isStalled() {
        return isBusy && System.nanoTime() - busySinceNanos > group.timeoutNanos(STALL_TENTHS);
    }

    /** The expected duration of a sync: that of the last one, or of the running one if that takes longer. */
    long syncNanos(long nowNanos) {
        return Math.max(lastSyncNanos, isBusy ? nowNanos - busySinceNanos : 0);
    }

    long lastSyncNanos() {
        return lastSyncNanos;
    }

    void stop() {
        isStopped = true;
        wake();
        if (thread.isAlive()) {
            ended.join();
        }
    }

    private void run() {
        try {
            while (!isStopped) {
                step();
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            tasks.fail(e);
        } finally {
            ended.complete(null);
        }
    }

    private void step() throws IOException {
        long settleNanos = group.nanos(SETTLE_TICKS);
        if (System.nanoTime() - settledNanos >= Math.max(settleNanos, SYNCS_PER_SETTLING * lastSyncNanos)) {
            onDevice(() -> store.settle(settledIndex == store.durable()));
            store.limitRecent(group.recent);
            settledIndex = store.durable();
            settledNanos = System.nanoTime();
        }
        if (isFirstWaiterDue()) {
            releaseWaiters();
        } else if (store.durable() < store.logIndex().last().index()) {
            sync();
        } else {
            LockSupport.parkNanos(settleNanos);
        }
    }

    private void sync() throws IOException {
        onDevice(store::syncEntries);
        lastSyncNanos = System.nanoTime() - busySinceNanos;
        releaseWaiters();
        onSynced.run();
        onDevice(store::markSynced);
        store.limitRecent(group.recent);
    }

    private boolean isFirstWaiterDue() {
        Waiter first = waiters.peek();
        return first != null
                && (first.index() <= store.durable() || first.durable().isDone());
    }

    private void releaseWaiters() {
        while (isFirstWaiterDue()) {
            Waiter first = waiters.remove();
            first.durable().complete(first.index());
        }
    }

    private void onDevice(NodeTasks.Task operation) throws IOException {
        busySinceNanos = System.nanoTime();
        isBusy = true;
        operation.run();
        isBusy = false;
    }
}
