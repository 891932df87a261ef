package dev.natsbroker.spring.client;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.OneLineLogger;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * Runs tasks that may block, on as few platform threads as possible. Those suffice while they make progress, so a burst of tasks does not create a thread
 * for each. If tasks are queued and none has started for a while, all threads are assumed to be blocked, possibly on a task in this queue, and
 * their number is doubled. Up to a limit, the same happens if they start few tasks. Threads terminate when idle. Thread-safe.
 *
 * <p>Design note: this is for what sends, acknowledges or has a timeout. A virtual thread that has waited, for a response or for a lock, goes on
 * only when a carrier is free, and meanwhile holds up the platform threads behind it in the queue of that lock.
 */
public final class GrowingThreads implements Executor {
    private static final Logger log = OneLineLogger.of(GrowingThreads.class);
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    /** If a thread starts fewer tasks during one check, those are blocking briefly. */
    private static final int SLOW_TASKS = 5;

    /** The limit of Reactor's scheduler for blocking work. More threads would not help tasks that are slow because they compute. */
    private static final int FOR_SLOW_TASKS_MAX = 10 * PROCESSORS;

    private final IdleThreads threads;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger workers = new AtomicInteger();
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicBoolean watched = new AtomicBoolean();

    private final int usual;
    private final int most;
    private final Duration stall;

    /** The limit after the last growth. It holds for a while, so that not every task waits for a check while threads stay blocked. */
    private volatile int raised;

    private volatile long raisedUntilNanos;

    /** Starts up to {@code usual} threads on demand, and up to {@code most} when no task has started for {@code stall}. */
    public GrowingThreads(int usual, int most, Duration stall) {
        this(usual, most, stall, new IdleThreads());
    }

    private GrowingThreads(int usual, int most, Duration stall, IdleThreads threads) {
        this.threads = threads;
        this.usual = usual;
        this.most = most;
        this.stall = stall;
    }

    /** For tasks of which any number may block. */
    public static GrowingThreads unlimited() {
        return new GrowingThreads(Math.max(4, PROCESSORS), Integer.MAX_VALUE, Duration.ofMillis(10));
    }

    /** An executor with its own queue and limits, which shares the idle threads of this one. */
    public GrowingThreads sibling(int usualOfSibling, int mostOfSibling, Duration stallOfSibling) {
        return new GrowingThreads(usualOfSibling, mostOfSibling, stallOfSibling, threads);
    }

    /** The number of tasks that have no thread yet. */
    public int waiting() {
        return waiting.size();
    }

    private int limit() {
        return raised > usual && System.nanoTime() - raisedUntilNanos < 0 ? raised : usual;
    }

    @Override
    public void execute(Runnable task) {
        waiting.add(task);
        if (!addWorker(limit())) {
            watch();
        }
    }

    /** For a task of this executor: leaves {@code task} to its thread, and wakes another only if that one stalls. */
    public void executeNext(Runnable task) {
        waiting.add(task);
        watch();
    }

    /** Adds a worker if there are fewer than {@code limit}; returns whether it did. */
    private boolean addWorker(int limit) {
        boolean added = takePlace(limit);
        if (added) {
            threads.start(this::work);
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
        } while (!waiting.isEmpty() && takePlace(limit()));
    }

    private static void run(Runnable task) {
        try {
            ThreadContext.EMPTY.restore();
            task.run();
        } catch (RuntimeException | Error e) {
            log.error("A callback failed", e);
        }
    }

    private void watch() {
        if (watched.compareAndSet(false, true)) {
            int before = begun.get();
            FreshThreads.startLater(stall, () -> threads.start(() -> relieve(before)));
        }
    }

    private void relieve(int before) {
        watched.set(false);
        if (waiting.isEmpty()) {
            return;
        }
        int started = begun.get() - before;
        int present = workers.get();
        int ceiling = started == 0 ? most : Math.min(most, FOR_SLOW_TASKS_MAX);
        if (started <= present * SLOW_TASKS && present < ceiling) {
            int wanted = Math.min(ceiling, present + Math.max(1, Math.min(present, waiting.size())));
            raised = wanted;
            raisedUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            // Counted, because a worker that finds no task frees its place at once.
            for (int count = present; count < wanted && addWorker(wanted); count++) {
                log.trace("One more thread for callbacks");
            }
        }
        watch();
    }

    /**
     * Starts a worker on an idle thread, or on a new one. Thread-safe.
     *
     * <p>Design note: this is not a pool of the JDK, because a tracing agent would keep a worker in the trace of whoever started it, while it runs the
     * tasks of other requests. A task that belongs to one call brings its {@link AgentTrace}.
     */
    private static final class IdleThreads {
        private static final long KEEP_ALIVE_SECONDS = 2;

        private final SynchronousQueue<Runnable> idle = new SynchronousQueue<>();
        private final AtomicInteger created = new AtomicInteger();

        void start(Runnable worker) {
            if (!idle.offer(worker)) {
                // These are the default for an executor that the application can give to a template.
                Thread thread = FreshThreads.unstarted(
                        Thread.ofPlatform().name("nats-reply-" + created.incrementAndGet()), () -> serve(worker));
                thread.setDaemon(true);
                thread.start();
            }
        }

        private void serve(Runnable first) {
            try {
                for (Runnable worker = first;
                        worker != null;
                        worker = idle.poll(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)) {
                    worker.run();
                    Thread.interrupted(); // what a task has left must not reach the next worker
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // the thread ends, and the next worker gets another
            }
        }
    }
}
