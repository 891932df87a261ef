package dev.natsbroker.spring.core;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.GrowingThreads;
import dev.natsbroker.spring.client.ThreadContext;
import dev.natsbroker.spring.client.UnboundedExecutor;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the application's callbacks on virtual threads, so that any number may block. A thread runs one callback after the other, since a start for
 * each would slow a burst down. While callbacks wait, a spare thread is on its way, which takes over if one blocks. Thread-safe.
 *
 * <p>Design note: virtual threads are not preempted, so code that computes can hold all carriers. But a callback also completes a future, for
 * which a listener or a timeout may be waiting. So while the spare thread gets no carrier, platform threads run the callbacks.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ReplyThreads implements UnboundedExecutor {
    private static final Logger log = OneLineLogger.of(ReplyThreads.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

    private final GrowingThreads platform;
    private final UnboundedExecutor onPlatform = new OnPlatform();
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable Spare> spare = new AtomicReference<>();
    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** Creates an executor that starts its threads on demand. */
    public ReplyThreads() {
        this(GrowingThreads.unlimited());
    }

    /** @param platform runs the callbacks while no carrier is free */
    public ReplyThreads(GrowingThreads platform) {
        this.platform = platform;
    }

    /** For callbacks that must not need a carrier even after they have blocked, and for tasks that would keep one for long. */
    public UnboundedExecutor onPlatform() {
        return onPlatform;
    }

    /** The number of callbacks that have no thread yet. */
    public int waiting() {
        return waiting.size();
    }

    @Override
    public void execute(Runnable task) {
        waiting.add(task);
        if (callSpare().isOverdue) {
            platform.execute(this::runNext);
        }
    }

    @Override
    public void executeNext(Runnable task) {
        waiting.add(task);
        watch();
        Spare present = spare.get();
        if (present != null && present.isOverdue) {
            platform.executeNext(this::runNext);
        }
    }

    private Spare callSpare() {
        Spare present = spare.get();
        if (present == null) {
            Spare created = new Spare();
            present = spare.compareAndExchange(null, created);
            if (present == null) {
                present = created;
                FreshThreads.unstarted(Thread.ofVirtual().name("nats-reply"), created)
                        .start();
            }
        }
        watch();
        return present;
    }

    private void watch() {
        if (!isWatched.get() && isWatched.compareAndSet(false, true)) {
            Spare before = spare.get();
            FreshThreads.startLater(CHECK_INTERVAL, () -> check(before));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void check(@Nullable Spare before) {
        isWatched.set(false);
        if (waiting.isEmpty()) {
            return;
        }
        Spare present = callSpare();
        if (present == before && !present.isOverdue) {
            present.isOverdue = true;
            // The callbacks stay in the queue, so that virtual threads take the rest as soon as a carrier is free.
            for (int count = waiting.size(); count > 0; count--) {
                platform.execute(this::runNext);
            }
        }
    }

    private void runNext() {
        Runnable task = waiting.poll();
        if (task != null) {
            task.run();
        }
    }

    /** The work of one virtual thread. It leaves its carrier to the application's threads once carriers are scarce. */
    private final class Spare implements Runnable {
        /** Whether it has not begun between two checks. Each waiting callback then has a task in {@link #platform}. */
        volatile boolean isOverdue;

        @Override
        public void run() {
            spare.set(null);
            for (Runnable task = isOverdue ? null : waiting.poll(); task != null; task = waiting.poll()) {
                boolean isScarce = !waiting.isEmpty() && callSpare().isOverdue;
                try {
                    task.run();
                } catch (RuntimeException | Error e) {
                    log.error("A callback failed", e);
                }
                if (isScarce || waiting.isEmpty()) {
                    return;
                }
                Thread.interrupted(); // what a callback has left must not reach the next
                ThreadContext.EMPTY.restore();
            }
        }
    }

    private final class OnPlatform implements UnboundedExecutor {
        @Override
        public void execute(Runnable task) {
            platform.execute(task);
        }

        @Override
        public void executeNext(Runnable task) {
            platform.executeNext(task);
        }
    }
}
