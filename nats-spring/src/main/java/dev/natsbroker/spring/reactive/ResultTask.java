package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.client.SerialTask;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's code on a limited executor. That code may block on another call of the templates, whose result would wait for ever if
 * all threads did the same. So while a task is running, the results of its calls are also offered to one more thread, which serves only that
 * task. Whichever thread comes first delivers a result. Thread-safe.
 */
final class ResultTask implements Runnable {
    private static final ThreadLocal<@Nullable ResultTask> CURRENT = new ThreadLocal<>();

    /** Null once a thread has started it. */
    private final AtomicReference<@Nullable Runnable> work;

    private final Queue<ResultTask> offered = new ConcurrentLinkedQueue<>();
    private final SerialTask serving = new SerialTask(ReactiveThreads.SUBSCRIBERS, this::serve);

    /** The task that made the call of which this is the result, or an earlier one in a chain of calls. */
    private volatile @Nullable ResultTask caller;

    private volatile boolean hasEnded;

    ResultTask(Runnable work, @Nullable ResultTask caller) {
        this.work = new AtomicReference<>(work);
        this.caller = caller;
    }

    static @Nullable ResultTask current() {
        return CURRENT.get();
    }

    /** Delivers the results of a call that {@code caller} has made. */
    static Executor executor(Executor limited, @Nullable ResultTask caller) {
        return work -> {
            ResultTask task = new ResultTask(work, caller);
            limited.execute(task);
            task.offerToCaller();
        };
    }

    private @Nullable ResultTask runningCaller() {
        ResultTask task = caller;
        while (task != null && task.hasEnded) {
            task = task.caller;
        }
        return task;
    }

    private void offerToCaller() {
        ResultTask running = runningCaller();
        if (running != null && work.get() != null) {
            running.offered.add(this);
            running.serving.trigger();
        }
    }

    private void serve() {
        for (ResultTask task = offered.poll(); task != null; task = offered.poll()) {
            if (hasEnded) {
                task.offerToCaller();
            } else {
                task.run();
            }
        }
    }

    @Override
    public void run() {
        Runnable own = work.getAndSet(null);
        if (own == null) {
            return;
        }
        CURRENT.set(this);
        try {
            own.run();
        } finally {
            CURRENT.remove();
            caller = runningCaller(); // an endless chain of calls must not retain its tasks
            hasEnded = true;
        }
    }
}
