package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.UnboundedExecutor;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apiguardian.api.API;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the application's reply callbacks, which may block, so that the client library's single reply thread stays free.
 *
 * <p>A few threads suffice while they make progress: a burst of replies does not create a thread per reply. If tasks are queued and none has
 * started for {@value #STALL_MILLIS} ms, all threads are assumed to be blocked, possibly on a task in this queue, and their number is doubled.
 * Threads terminate when idle. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ReplyThreads implements UnboundedExecutor {
    private static final Logger log = LoggerFactory.getLogger(ReplyThreads.class);
    private static final int USUAL = Math.max(4, Runtime.getRuntime().availableProcessors());
    private static final long STALL_MILLIS = 10;
    private static final long KEEP_ALIVE_SECONDS = 10;

    private final AtomicInteger created = new AtomicInteger();
    private final Executor threads = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, KEEP_ALIVE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), this::thread);
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger workers = new AtomicInteger();
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicBoolean watched = new AtomicBoolean();

    /** Creates an executor that starts its threads on demand. */
    public ReplyThreads() {}

    private Thread thread(Runnable work) {
        Thread thread = new Thread(work, "nats-reply-" + created.incrementAndGet());
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void execute(Runnable task) {
        waiting.add(task);
        if (!addWorker(USUAL)) {
            watch();
        }
    }

    /** Adds a worker if there are fewer than {@code limit}; returns whether it did. */
    private boolean addWorker(int limit) {
        boolean added = takePlace(limit);
        if (added) {
            threads.execute(this::work);
        }
        return added;
    }

    private boolean takePlace(int limit) {
        int present = workers.get();
        while (present < limit) {
            if (workers.compareAndSet(present, present + 1)) {
                return true;
            }
            present = workers.get();
        }
        return false;
    }

    private void work() {
        do {
            for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
                begun.incrementAndGet();
                run(task);
            }
            workers.decrementAndGet();
            // A task queued since the last check may have found all worker slots taken.
        } while (!waiting.isEmpty() && takePlace(USUAL));
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            log.error("A reply callback failed", e);
        }
    }

    private void watch() {
        if (watched.compareAndSet(false, true)) {
            int before = begun.get();
            CompletableFuture.delayedExecutor(STALL_MILLIS, TimeUnit.MILLISECONDS, threads)
                    .execute(() -> relieve(before));
        }
    }

    private void relieve(int before) {
        watched.set(false);
        if (waiting.isEmpty()) {
            return;
        }
        if (begun.get() == before) {
            int present = workers.get();
            int wanted = present + Math.max(1, Math.min(present, waiting.size()));
            while (addWorker(wanted)) {
                log.trace("One more thread for replies");
            }
        }
        watch();
    }
}
