package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.core.NatsConnectionException;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Recovers a consumption that has lost its consumer or failed to start. Retries until it consumes or is paused or stopped, and reports the
 * failure reason. Thread-safe; one thread retries at a time and may block on the server.
 */
public final class Recovery {
    private static final Logger log = OneLineLogger.of(Recovery.class);

    private final String listener;
    private final String source;
    private final Duration interval;
    private final Connection connection;
    private final Executor executor;
    private final ScheduledExecutorService scheduler;
    private final Consumer<Throwable> onFailure;
    private final Target target;
    private final AtomicBoolean recovering = new AtomicBoolean();
    private volatile @Nullable String lastFailure;

    /** The consumption to recover. */
    public interface Target {
        /** Whether it is neither paused nor stopped. */
        boolean isWanted();

        /** Waits until the target is stopped; returns false on timeout. */
        boolean awaitStopped(Duration limit) throws InterruptedException;

        /** Whether it has a source of messages. */
        boolean isOpen();

        /** Queries the server whether the source's consumer still exists, in which case the reported loss was a false alarm. */
        boolean isStillThere();

        /** Stops receiving. */
        void close();

        /** Starts receiving; contacts the server. */
        void open();
    }

    /**
     * What the consumers of one listener have in common.
     *
     * @param onFailure notified once for each reason
     */
    public record Listener(
            String id, Duration retryInterval, ScheduledExecutorService scheduler, Consumer<Throwable> onFailure) {}

    /** @param source describes the consumer */
    public Recovery(Listener listener, String source, Executor executor, Connection connection, Target target) {
        this.listener = listener.id();
        this.source = source;
        this.interval = listener.retryInterval();
        this.connection = connection;
        this.executor = executor;
        this.scheduler = listener.scheduler();
        this.onFailure = listener.onFailure();
        this.target = target;
    }

    /** Starts recovery for the given {@code reason}, unless it is already in progress. */
    public void begin(String reason) {
        if (target.isWanted() && recovering.compareAndSet(false, true)) {
            try {
                executor.execute(() -> recover(reason));
            } catch (RejectedExecutionException e) {
                recovering.set(false);
                noteFailure(e);
                scheduler.schedule(() -> begin(reason), interval.toNanos(), TimeUnit.NANOSECONDS);
            }
        }
    }

    private void recover(String reason) {
        try {
            untilConsuming(reason);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            recovering.set(false);
        }
        if (!target.isOpen()) {
            // resumed while this recovery was ending
            begin(reason);
        }
    }

    private void untilConsuming(String reason) throws InterruptedException {
        boolean waitFirst = lastFailure != null && !target.isOpen();
        while (target.isWanted() && !(waitFirst && target.awaitStopped(interval))) {
            try {
                requireConnected();
                reopen(reason);
                return;
            } catch (RuntimeException e) {
                noteFailure(e);
                waitFirst = true;
            }
        }
    }

    private void reopen(String reason) {
        if (target.isOpen()) {
            if (target.isStillThere()) {
                succeeded();
                return;
            }
            log.warn("Listener '{}' sets up {} again: {}", listener, source, reason);
            target.close();
        }
        target.open();
    }

    /** A request to an unavailable server would block for a long time, and would block a pause with it. */
    private void requireConnected() {
        Connection.Status status = connection.getStatus();
        if (status != Connection.Status.CONNECTED) {
            throw new NatsConnectionException("The connection is " + status, null);
        }
    }

    /** Records that consuming has started. */
    public void succeeded() {
        if (lastFailure != null) {
            log.info("Listener '{}' consumes from {}", listener, source);
        }
        lastFailure = null;
    }

    /** Records why consuming is not possible. */
    public void noteFailure(RuntimeException e) {
        String text = String.valueOf(e.getMessage());
        if (text.equals(lastFailure)) {
            log.debug("Listener '{}' still cannot consume: {}", listener, text);
        } else {
            log.warn(
                    "Listener '{}' cannot consume from {} and tries again every {}: {}",
                    listener,
                    source,
                    interval,
                    text);
            log.debug("Failure of listener '{}'", listener, e);
            onFailure.accept(e);
        }
        lastFailure = text;
    }

    /** The reason why the target is not consuming; null if it is. */
    public @Nullable String lastFailure() {
        return lastFailure;
    }
}
