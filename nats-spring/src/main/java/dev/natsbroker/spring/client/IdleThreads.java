package dev.natsbroker.spring.client;

import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts a worker on an idle thread, or on a new one. Thread-safe.
 *
 * <p>Design note: this is not a pool of the JDK, because a tracing agent would keep a worker in the trace of whoever started it, while it runs the
 * tasks of other requests. A task that belongs to one call brings its {@link AgentTrace}.
 */
final class IdleThreads {
    private static final long KEEP_ALIVE_SECONDS = 2;

    private final SynchronousQueue<Runnable> idle = new SynchronousQueue<>();
    private final AtomicInteger created = new AtomicInteger();

    void start(Runnable worker) {
        if (!idle.offer(worker)) {
            // These are the default for an executor that the application can give to a template.
            Thread thread = new Thread(() -> serve(worker), "nats-reply-" + created.incrementAndGet());
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void serve(Runnable first) {
        try {
            for (Runnable worker = first; worker != null; worker = idle.poll(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)) {
                worker.run();
                Thread.interrupted(); // what a task has left must not reach the next worker
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the thread ends, and the next worker gets another
        }
    }
}
