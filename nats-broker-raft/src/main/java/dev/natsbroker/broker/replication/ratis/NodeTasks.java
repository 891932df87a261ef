package dev.natsbroker.broker.replication.ratis;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs the tasks of one {@link RaftNode} until it stops. A task that fails stops the node. Thread-safe. */
final class NodeTasks {

    interface Task {
        void run() throws IOException;
    }

    private final ReplicaExecutor worker;
    private final Executor background;
    private final Consumer<Throwable> failures;
    private final AtomicBoolean isRunning = new AtomicBoolean(true);

    /** @param failures receives the first failure, on the worker */
    NodeTasks(ReplicaExecutor worker, Executor background, Consumer<Throwable> failures) {
        this.worker = worker;
        this.background = background;
        this.failures = failures;
    }

    void execute(Task task) {
        worker.execute(() -> run(task));
    }

    /** See {@link ReplicaExecutor#execute(BooleanSupplier, Runnable)}. */
    void execute(BooleanSupplier isQuick, Task task) {
        worker.execute(isQuick, () -> run(task));
    }

    void schedule(Task task, long nanos) {
        worker.schedule(() -> run(task), nanos);
    }

    /** Runs a task that blocks on disk I/O and needs no state that the worker owns. */
    void inBackground(Task task) {
        background.execute(() -> run(task));
    }

    private void run(Task task) {
        try {
            if (isRunning()) {
                task.run();
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
    }

    /** Marks the node as failed; it no longer responds. */
    void fail(Throwable cause) {
        if (stop()) {
            worker.execute(() -> failures.accept(cause));
        }
    }

    /** Returns whether the node was running. */
    boolean stop() {
        return isRunning.compareAndSet(true, false);
    }

    boolean isRunning() {
        return isRunning.get();
    }
}
