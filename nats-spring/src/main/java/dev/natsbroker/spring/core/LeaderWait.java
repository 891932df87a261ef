package dev.natsbroker.spring.core;

import io.nats.client.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.springframework.util.StringUtils;

/**
 * How long one call is tried again while its stream has no leader. Such a stream answers as little as one that does not exist, so only a call to a
 * cluster, where an election may be under way, uses all of its time. For this library's own packages; used by one thread at a time.
 */
public final class LeaderWait {
    /** ADR-22. */
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final Connection connection;
    private final long deadline;
    private int retriesLeft;

    /** @param retries how often the call is repeated even if the server belongs to no cluster */
    public LeaderWait(Connection connection, Duration timeout, int retries) {
        this.connection = connection;
        this.deadline = System.nanoTime() + timeout.toNanos();
        this.retriesLeft = retries;
    }

    Duration timeLeft() {
        return Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
    }

    /** Counts a failed attempt; returns whether there is to be another one. */
    boolean takeRetry() {
        if (JetStreamFailures.hasNoJetStream(connection)) {
            return false;
        }
        if (retriesLeft > 0) {
            retriesLeft--;
            return timeLeft().compareTo(PAUSE) > 0;
        }
        // The last attempt needs time for its answer: a time-out would leave open what is known not to be stored.
        return StringUtils.hasLength(connection.getServerInfo().getCluster())
                && timeLeft().compareTo(PAUSE.multipliedBy(2)) > 0;
    }

    /** Waits for the next attempt; returns false if there is to be none, or the thread was interrupted. */
    public boolean awaitRetry() {
        if (!takeRetry()) {
            return false;
        }
        try {
            Thread.sleep(PAUSE.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    static CompletableFuture<Void> pause(Executor continuations) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(PAUSE.toNanos(), TimeUnit.NANOSECONDS, continuations));
    }
}
