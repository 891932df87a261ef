package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.stream.core.Stall;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how a consumer has fared since it started on this server. Its rounds and its readers drive it, so that it needs no timer, and
 * an idle consumer costs nothing. Owned by the lane.
 */
final class ProgressTracker {
    private static final long NEVER = Long.MIN_VALUE;
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A backlog varies by about one batch even if the clients keep up. */
    private static final long BATCH = 100;

    /** One increase may be a burst. */
    private static final int INCREASES_OF_A_TREND = 2;

    /** Shorter silences are normal between two fetches. */
    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(30);

    private final BrokerClock clock;

    private final Stall stall = new Stall();
    private long endedCount;
    private long failedRetries;
    private boolean hasClient;
    private long clientSeenAt;
    private long runsSince = NEVER;
    private boolean hasDrained;
    private long pauseNanos;
    private long retryDueAt = NEVER;
    private long awaitsAckSince = NEVER;

    private long sampledAt;
    private long sampledBacklog;
    private int increases;
    private long growsSince;

    /** A bit for each of the last messages that have ended, set if it failed; the latest is the lowest. */
    private long outcomes;

    private int outcomeCount;
    private long failuresInRow;
    private long failsSince;
    private long failedAt = NEVER;

    /** A recovered consumer that has exhausted messages and never got an ack was failing before. */
    ProgressTracker(BrokerClock clock, ConsumerState state) {
        this.clock = clock;
        this.clientSeenAt = clock.nanoTime();
        this.sampledAt = clientSeenAt - SAMPLE_NANOS;
        this.failuresInRow = state.lastAckNanos() == 0 ? state.pending().exhaustedCount() : 0;
        this.failsSince = clientSeenAt;
    }

    /** Notes whether a client subscribes or has a pull request open. */
    void client(long now, boolean isThere) {
        if (hasClient || isThere) {
            clientSeen(now);
        }
        hasClient = isThere;
    }

    boolean hasClient() {
        return hasClient;
    }

    /** Notes whether messages wait, and how many were delivered that need no ack. */
    void work(long now, boolean isWaiting, long endedByDelivery) {
        if (!stall.observe(now, isWaiting, endedCount + endedByDelivery)) {
            failedRetries = 0;
        }
    }

    /** A client has given a message back. The first time, that may be its way to postpone it. */
    void givenBack(int deliveries) {
        if (deliveries > 1) {
            failedRetries++;
        }
    }

    /** A client is there at this moment. */
    void clientSeen(long now) {
        long absence = now - clientSeenAt;
        if (runsSince == NEVER || (!hasClient && absence > PAUSE_NANOS_MIN)) {
            boolean isBatchJob = runsSince != NEVER && clientSeenAt - runsSince < absence;
            pauseNanos = isBatchJob ? Math.max(pauseNanos, absence) : 0;
            runsSince = now;
            hasDrained = false;
            increases = isBatchJob ? 0 : increases; // a backlog is meant to grow between runs
        }
        clientSeenAt = now;
    }

    /** Nothing is left to deliver for the first time. */
    void drained() {
        hasDrained = true;
    }

    /** The delay of a NAK has ended. */
    void retryDue() {
        retryDueAt = clock.nanoTime();
    }

    /** Notes whether any delivery waits for its ack. */
    void awaitsAck(long now, boolean awaits) {
        if (!awaits) {
            awaitsAckSince = NEVER;
        } else if (awaitsAckSince == NEVER) {
            awaitsAckSince = now;
        }
    }

    /** A client has acknowledged a message, or has said that it still works on one. */
    void clientWorks(long now) {
        clientSeen(now);
        awaitsAckSince = now;
    }

    boolean isSampleDue(long now) {
        return now - sampledAt >= SAMPLE_NANOS;
    }

    void sample(long now, long backlog) {
        increases = sampledBacklog >= BATCH && backlog > sampledBacklog ? increases + 1 : 0;
        if (increases == 1) {
            growsSince = sampledAt;
        }
        sampledAt = now;
        sampledBacklog = backlog;
    }

    void succeeded() {
        succeeded(1);
    }

    /** The same for several messages. */
    void succeeded(long count) {
        endedCount += count;
        outcomes = count < Long.SIZE ? outcomes << count : 0;
        outcomeCount = (int) Math.min(Long.SIZE, outcomeCount + count);
        failuresInRow = 0;
    }

    /** A message was terminated, or has used all its deliveries. */
    void failed() {
        endedCount++;
        outcomes = outcomes << 1 | 1;
        outcomeCount = Math.min(Long.SIZE, outcomeCount + 1);
        failedAt = clock.nanoTime();
        if (failuresInRow++ == 0) {
            failsSince = failedAt;
        }
    }

    ConsumerProgress figures(
            long now,
            long backlog,
            PendingMessages pending,
            int delayed,
            ConsumerProgress.@Nullable Drops drops,
            @Nullable Duration withholding) {
        boolean grows = increases >= INCREASES_OF_A_TREND && backlog >= sampledBacklog - BATCH;
        return new ConsumerProgress(
                Duration.ofNanos(now - clientSeenAt),
                Objects.requireNonNullElse(elapsed(awaitsAckSince, now), Duration.ZERO),
                stall.lengthAt(now),
                grows ? elapsed(growsSince, now) : null,
                oldestDeliveries(pending),
                pending.exhaustedCount(),
                new ConsumerProgress.Retries(delayed, elapsed(retryDueAt, now), failedRetries, mostDelivered(pending)),
                new ConsumerProgress.Runs(
                        elapsed(runsSince, clientSeenAt),
                        hasDrained,
                        pauseNanos == 0 ? null : Duration.ofNanos(pauseNanos)),
                new ConsumerProgress.Failures(
                        failuresInRow,
                        Long.bitCount(outcomes),
                        outcomeCount,
                        failuresInRow == 0 ? null : elapsed(failsSince, now),
                        elapsed(failedAt, now)),
                drops,
                withholding);
    }

    private static int oldestDeliveries(PendingMessages pending) {
        for (int entry = pending.first(); entry != PendingMessages.NONE; entry = pending.next(entry)) {
            if (pending.awaitsAck(entry) && !pending.isDelayed(entry)) {
                return pending.deliveries(entry);
            }
        }
        return 0;
    }

    private static ConsumerProgress.@Nullable MostDelivered mostDelivered(PendingMessages pending) {
        if (pending.redeliveredCount() == 0) {
            return null;
        }
        long sequence = 0;
        int most = 1;
        for (int entry = pending.first(); entry != PendingMessages.NONE; entry = pending.next(entry)) {
            if (pending.awaitsAck(entry) && pending.deliveries(entry) > most) {
                sequence = pending.sequence(entry);
                most = pending.deliveries(entry);
            }
        }
        return most == 1 ? null : new ConsumerProgress.MostDelivered(sequence, most);
    }

    private static @Nullable Duration elapsed(long since, long now) {
        return since == NEVER ? null : Duration.ofNanos(now - since);
    }
}
