package dev.natsbroker.broker.jetstream.peer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The clock for timeouts between servers. It is not the broker's clock, which a test may stop: a network does not wait for that. Thread-safe. */
public interface ClusterClock {

    /** The election timeout for which the timeouts between servers are written. */
    Duration USUAL_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** The real time, on a server with this election timeout. */
    static ClusterClock real(Duration electionTimeout) {
        return new ClusterClock() {
            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            public void after(Duration delay, Executor owner, Runnable task) {
                CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, owner)
                        .execute(task);
            }

            @Override
            public Duration electionTimeout() {
                return electionTimeout;
            }
        };
    }

    /** A monotonic reading in nanoseconds. */
    long nanoTime();

    /** Passes {@code task} to {@code owner} after {@code delay}. */
    void after(Duration delay, Executor owner, Runnable task);

    /** The election timeout of this server. A silent leader is replaced after 0.9 to 2.4 times that. */
    default Duration electionTimeout() {
        return USUAL_ELECTION_TIMEOUT;
    }

    /**
     * Lengthens a timeout that waits for other servers or for an election, in proportion to the election timeout. {@link Calls} and
     * {@link Retries} do so with every timeout that they are given.
     */
    default Duration scaled(Duration timeout) {
        long usualMillis = USUAL_ELECTION_TIMEOUT.toMillis();
        long millis = electionTimeout().toMillis();
        return millis <= usualMillis ? timeout : Duration.ofMillis(timeout.toMillis() * millis / usualMillis);
    }

    /** Whether {@code duration} has passed since a reading. */
    default boolean hasPassed(Duration duration, long sinceNanos) {
        return nanoTime() - sinceNanos >= duration.toNanos();
    }

    /** Completes on {@code owner} after {@code delay}. */
    default CompletableFuture<Void> pause(Duration delay, Executor owner) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        after(delay, owner, () -> over.complete(null));
        return over;
    }
}
