package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.bucket.BucketBudget;
import dev.natsbroker.spring.bucket.ByteTurns;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of one bucket in turns. A value's size is unknown until it arrives, so a read counts as the largest possible value at first,
 * and as less while values are small. It never counts as less than a quarter, so that the connection survives if all values in flight turn out
 * to be large.
 *
 * <p>While a bucket's reads time out and none is answered, they count as empty. They would otherwise hold all turns, and a server that hangs
 * would stop the reads of every other bucket. Thread-safe.
 */
final class ValueReads {
    /** The highest {@code max_payload} that NATS recommends. Larger values count once they have been seen. */
    private static final long LARGEST_MAX = 8 << 20;

    /** Subject and headers. */
    private static final long ENVELOPE_BYTES = 1024;

    /** A blocking read. */
    interface Read {
        @Nullable
        KeyValueEntry run() throws IOException, JetStreamApiException;
    }

    private final ByteTurns turns;
    private final Duration timeout;
    private final LongSupplier clock;
    private final long least;

    /** An estimate, so a lost update does no harm. */
    private volatile long expected;

    private volatile long answeredNanos;
    private volatile long silentUntilNanos;

    /** @param clock in real time, as the timeouts of requests */
    ValueReads(Connection connection, StreamConfiguration stream, Duration timeout, LongSupplier clock) {
        this.turns = BucketBudget.of(connection).reads();
        this.timeout = timeout;
        this.clock = clock;
        this.answeredNanos = clock.getAsLong();
        this.silentUntilNanos = answeredNanos;
        long largest = Math.min(
                positiveOrLargest(connection.getMaxPayload()), positiveOrLargest(stream.getMaximumMessageSize()));
        // Without direct gets, the value arrives in Base64.
        this.expected = stream.getAllowDirect() ? largest : largest * 4 / 3;
        this.least = expected / 4;
    }

    private static long positiveOrLargest(long limit) {
        return limit > 0 ? Math.min(limit, LARGEST_MAX) : LARGEST_MAX;
    }

    /** Blocks until it is the read's turn. Its timeout starts then. */
    @Nullable
    KeyValueEntry read(Read read) throws IOException, JetStreamApiException, InterruptedException {
        ByteTurns.Turn turn = turns.await(this::bytes, timeout);
        long sentNanos = clock.getAsLong();
        try {
            KeyValueEntry entry = read.run();
            answered(turn, entry);
            return entry;
        } catch (IOException e) {
            failed(sentNanos);
            throw e;
        } finally {
            turn.end(false);
        }
    }

    /** Starts a read on {@code sender} in its turn. Cancelling the result leaves the queue; a read that was sent keeps its turn. */
    CompletableFuture<@Nullable KeyValueEntry> request(
            Supplier<CompletableFuture<@Nullable KeyValueEntry>> read, Executor sender) {
        ByteTurns.Turn turn = turns.take(this::bytes);
        CompletableFuture<?> begun = turn.begun();
        CompletableFuture<@Nullable KeyValueEntry> response = begun.thenComposeAsync(any -> send(read), sender);
        response.whenComplete((entry, failure) -> {
            if (failure == null) {
                answered(turn, entry);
            } else {
                turn.end(false);
            }
        });
        CompletableFuture<@Nullable KeyValueEntry> result = response.copy();
        result.whenComplete((entry, failure) -> {
            if (failure != null && begun.cancel(false)) {
                turn.end(false);
            }
        });
        return result;
    }

    private CompletableFuture<@Nullable KeyValueEntry> send(Supplier<CompletableFuture<@Nullable KeyValueEntry>> read) {
        long sentNanos = clock.getAsLong();
        return read.get().whenComplete((entry, failure) -> {
            if (failure != null) {
                failed(sentNanos);
            }
        });
    }

    /** A read that fails early, as during an election, has not held its turn for long. */
    private void failed(long sentNanos) {
        long now = clock.getAsLong();
        if (now - sentNanos > timeout.toNanos() / 2 && sentNanos - answeredNanos >= 0) {
            silentUntilNanos = now + 2 * timeout.toNanos();
        }
    }

    private void answered(ByteTurns.Turn turn, @Nullable KeyValueEntry entry) {
        long now = clock.getAsLong();
        answeredNanos = now;
        silentUntilNanos = now;
        long before = expected;
        expected = Math.max(entry == null ? 0 : entry.getDataLen(), before - before / 8);
        turn.end(true);
    }

    private long bytes() {
        boolean isSilent = silentUntilNanos - clock.getAsLong() > 0;
        return isSilent ? 0 : Math.max(least, expected) + ENVELOPE_BYTES;
    }
}
