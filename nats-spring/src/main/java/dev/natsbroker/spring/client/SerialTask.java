package dev.natsbroker.spring.client;

import dev.natsbroker.spring.OneLineLogger;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/** Runs a task on an executor after each trigger, but never concurrently. Triggers during a run cause one more run. Thread-safe. */
public final class SerialTask {
    private static final Logger log = OneLineLogger.of(SerialTask.class);

    private final Executor executor;
    private final Runnable task;
    private final AtomicInteger triggers = new AtomicInteger();

    public SerialTask(Executor executor, Runnable task) {
        this.executor = executor;
        this.task = task;
    }

    public void trigger() {
        if (triggers.getAndIncrement() == 0) {
            executor.execute(this::run);
        }
    }

    /** The same on the calling thread, unless the task is running. */
    public void triggerHere() {
        if (triggers.getAndIncrement() == 0) {
            run();
        }
    }

    private void run() {
        for (int seen = triggers.get(); seen != 0; seen = triggers.addAndGet(-seen)) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                log.error("A callback failed", e);
            }
        }
    }
}
