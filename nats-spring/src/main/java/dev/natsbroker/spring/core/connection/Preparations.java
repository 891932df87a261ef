package dev.natsbroker.spring.core.connection;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Blocks callers of a new connection until the declared streams and listeners are set up. Otherwise the application's first messages could
 * overtake its own subscriptions. Thread-safe.
 */
public final class Preparations {
    private static final ScopedValue<Boolean> PREPARES = ScopedValue.newInstance();

    private final Duration limit;
    private final Set<CountDownLatch> pending = ConcurrentHashMap.newKeySet();
    /** In real time: a test that moves its clock must not let messages overtake the subscriptions. */
    private volatile long deadline;

    /** {@code limit} is the maximum time that callers are blocked, measured from when the connection is established. */
    public Preparations(Duration limit) {
        this.limit = limit;
        this.deadline = System.nanoTime();
    }

    /** Returns what runs the announced work. */
    public Consumer<Runnable> announce() {
        CountDownLatch over = new CountDownLatch(1);
        pending.add(over);
        return work -> {
            try {
                ScopedValue.where(PREPARES, true).run(work);
            } finally {
                pending.remove(over);
                over.countDown();
            }
        };
    }

    /** Starts the timeout; called when the connection is established. */
    public void begin() {
        deadline = System.nanoTime() + limit.toNanos();
    }

    public void await() {
        if (pending.isEmpty() || PREPARES.isBound()) {
            return;
        }
        try {
            for (CountDownLatch over : pending) {
                over.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
