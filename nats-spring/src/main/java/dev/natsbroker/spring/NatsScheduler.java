package dev.natsbroker.spring;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The threads and the clock of a connection. They time the retries and timeouts of its publishes. Its listeners, outbox relay, locks and
 * provisioning follow when the time is moved forward, and go on in real time while it stands still. Declare a bean of this type to run that work on
 * threads of your own, or to move the time in a test. Implementations are thread-safe.
 *
 * <p>Listeners and locks also run their background work on these threads. Their time, like the outbox's, passes as the system's does, and
 * jumps forward with this clock.
 *
 * @since 0.5.0
 */
public interface NatsScheduler extends Executor {
    /** The default, with the system's clock and daemon threads that end when they are idle. */
    static NatsScheduler system() {
        return SystemScheduler.DEFAULT;
    }

    /** A scheduler with the system's clock that runs its tasks on {@code executor}, which must meet the rules of {@link #execute}. */
    static NatsScheduler on(Executor executor) {
        return new SystemScheduler(executor);
    }

    /** The time, as {@link System#nanoTime}. */
    long nanoTime();

    /** Runs a task on another thread, without waiting for one. The task may block, and must then not hold up the others. */
    @Override
    void execute(Runnable task);

    /** Runs a task as {@link #execute} does, when {@link #nanoTime} has advanced by {@code delay}. */
    void schedule(Runnable task, Duration delay);
}
