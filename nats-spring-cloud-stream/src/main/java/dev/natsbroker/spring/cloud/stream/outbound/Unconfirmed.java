package dev.natsbroker.spring.cloud.stream.outbound;

import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Limits the number of published messages that await acknowledgement, and delays closing the connection until they are acknowledged or a
 * timeout expires. Thread-safe.
 */
public final class Unconfirmed implements SmartLifecycle {
    /** Stops after everything that publishes and before the connection. */
    static final int PHASE = DefaultNatsConnectionFactory.PHASE + 500;

    private static final Logger log = LoggerFactory.getLogger(Unconfirmed.class);
    private static final int MAX = 1_000;

    private final Semaphore places = new Semaphore(MAX);
    private final Duration stopLimit;
    private volatile boolean running;

    /** {@code stopLimit} is the maximum time to wait for acknowledgements on shutdown. */
    public Unconfirmed(Duration stopLimit) {
        this.stopLimit = stopLimit;
    }

    /** Publishes as soon as the number of pending messages is below the limit. */
    <T> CompletableFuture<T> track(Supplier<CompletableFuture<T>> publish) {
        places.acquireUninterruptibly();
        try {
            return publish.get().whenComplete((confirmation, failure) -> places.release());
        } catch (RuntimeException e) {
            places.release();
            throw e;
        }
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        try {
            if (places.tryAcquire(MAX, stopLimit.toNanos(), TimeUnit.NANOSECONDS)) {
                places.release(MAX);
            } else {
                log.warn(
                        "{} messages were published, but not acknowledged within {}",
                        MAX - places.availablePermits(),
                        stopLimit);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
