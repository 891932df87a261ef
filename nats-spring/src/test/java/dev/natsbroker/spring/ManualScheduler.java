package dev.natsbroker.spring;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** A scheduler whose time stands still until a test moves it. Thread-safe. */
public final class ManualScheduler implements NatsScheduler {
    private record Timer(long due, Runnable task) {}

    private final Queue<Timer> timers = new ConcurrentLinkedQueue<>();
    private final AtomicLong now = new AtomicLong();

    @Override
    public long nanoTime() {
        return now.get();
    }

    @Override
    public void execute(Runnable task) {
        NatsScheduler.system().execute(task);
    }

    @Override
    public void schedule(Runnable task, Duration delay) {
        timers.add(new Timer(now.get() + delay.toNanos(), task));
    }

    /** Runs a call that waits on this clock, such as a stop, and moves the time in steps until it has returned. */
    public void advanceThrough(Duration step, Runnable call) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(call, this);
        Wait.await().until(() -> {
            advance(step);
            return done.isDone();
        });
        done.join();
    }

    /** Moves the time, and runs what is then due on this thread. */
    public void advance(Duration time) {
        long until = now.addAndGet(time.toNanos());
        for (Timer timer : List.copyOf(timers)) {
            if (timer.due <= until && timers.remove(timer)) {
                timer.task.run();
            }
        }
    }
}
