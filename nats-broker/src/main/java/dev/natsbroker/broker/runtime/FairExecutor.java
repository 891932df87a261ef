package dev.natsbroker.broker.runtime;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;

/** Shares one thread among accounts: they take turns, and the tasks of each run in their order. Thread-safe. */
public final class FairExecutor implements Executor {
    private static final String SERVER = "";

    /** Has an identity, because the same task may wait twice. */
    private static final class Queued {
        private final Runnable task;

        Queued(Runnable task) {
            this.task = task;
        }
    }

    private final Executor thread;
    private final FairQueue<Queued> waiting = new FairQueue<>();

    public FairExecutor(Executor thread) {
        this.thread = thread;
    }

    /** Runs tasks in the turns of an account. */
    public Executor of(String account) {
        return task -> execute(account, task);
    }

    /** Runs a task of the server itself, which takes turns like an account. */
    @Override
    public void execute(Runnable task) {
        execute(SERVER, task);
    }

    private void execute(String account, Runnable task) {
        synchronized (waiting) {
            waiting.add(List.of(account), new Queued(task));
        }
        thread.execute(this::runNext);
    }

    private void runNext() {
        Queued next;
        synchronized (waiting) {
            next = Objects.requireNonNull(waiting.poll());
        }
        next.task.run();
    }
}
