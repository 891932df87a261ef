package dev.natsbroker.broker.replication.ratis;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Runs the tasks of a replica, one at a time. Waking a thread costs more than most tasks do, so a task that cannot block runs on its caller's
 * thread if nothing else runs or waits. Thread-safe.
 */
final class ReplicaExecutor implements Executor {
    private final ScheduledThreadPoolExecutor thread;
    private final ReentrantLock turn = new ReentrantLock();
    private final AtomicInteger waiting = new AtomicInteger();

    ReplicaExecutor(ScheduledThreadPoolExecutor thread) {
        this.thread = thread;
    }

    /** Runs a task that may block. */
    @Override
    public void execute(Runnable task) {
        waiting.incrementAndGet();
        thread.execute(() -> inTurn(() -> {
            waiting.decrementAndGet();
            task.run();
        }));
    }

    void schedule(Runnable task, long nanos) {
        thread.schedule(() -> inTurn(task), nanos, TimeUnit.NANOSECONDS);
    }

    /** @param isQuick evaluated when the task is due: whether it is guaranteed not to block */
    void execute(BooleanSupplier isQuick, Runnable task) {
        if (!turn.isHeldByCurrentThread() && turn.tryLock()) {
            try {
                if (waiting.get() == 0 && isQuick.getAsBoolean()) {
                    task.run();
                    return;
                }
            } finally {
                turn.unlock();
            }
        }
        execute(task);
    }

    private void inTurn(Runnable task) {
        turn.lock();
        try {
            task.run();
        } finally {
            turn.unlock();
        }
    }

    void shutdown() {
        thread.shutdown();
    }
}
