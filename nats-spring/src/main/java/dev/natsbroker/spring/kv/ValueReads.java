package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.bucket.BucketBudget;
import dev.natsbroker.spring.bucket.ByteTurns;
import dev.natsbroker.spring.bucket.ValueSizes;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.KeyValueEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of one bucket in turns.
 *
 * <p>While a bucket's reads time out and none is answered, it is silent, and has only a small allowance. The responses may still come, all at
 * once, and a server that hangs must not stop the reads of other buckets. If those reads time out too, the waiting ones fail. Thread-safe.
 */
final class ValueReads implements ByteTurns.Party {
    /** A blocking read. */
    interface Read {
        @Nullable
        KeyValueEntry run() throws IOException, JetStreamApiException;
    }

    private final ByteTurns turns;
    private final Duration timeout;
    private final LongSupplier clock;
    private final ValueSizes sizes;
    private volatile long answeredNanos;
    private volatile long silentUntilNanos;

    /** @param clock in real time, as the timeouts of requests */
    ValueReads(Connection connection, ValueSizes sizes, Duration timeout, LongSupplier clock) {
        this.turns = BucketBudget.of(connection).reads();
        this.timeout = timeout;
        this.clock = clock;
        this.answeredNanos = clock.getAsLong();
        this.silentUntilNanos = answeredNanos;
        this.sizes = sizes;
    }

    /** Blocks until it is the read's turn. Its timeout starts then. */
    @Nullable
    KeyValueEntry read(Read read) throws IOException, JetStreamApiException, InterruptedException {
        ByteTurns.Turn turn = turns.await(this, this::bytes, timeout);
        long sentNanos = clock.getAsLong();
        boolean wasSilent = isSilent();
        try {
            KeyValueEntry entry = read.run();
            answered(turn, entry);
            return entry;
        } catch (IOException e) {
            failed(sentNanos, wasSilent);
            throw e;
        } finally {
            turn.end(false);
        }
    }

    /** Starts a read on {@code sender} in its turn. Cancelling the result leaves the queue; a read that was sent keeps its turn. */
    CompletableFuture<@Nullable KeyValueEntry> request(
            Supplier<CompletableFuture<@Nullable KeyValueEntry>> read, Executor sender) {
        ByteTurns.Turn turn = turns.take(this, this::bytes);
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
        boolean wasSilent = isSilent();
        return read.get().whenComplete((entry, failure) -> {
            if (failure != null) {
                failed(sentNanos, wasSilent);
            }
        });
    }

    /** A read that fails early, as during an election, has not held its turn for long. */
    private void failed(long sentNanos, boolean wasSilent) {
        long now = clock.getAsLong();
        if (now - sentNanos > timeout.toNanos() / 2 && sentNanos - answeredNanos >= 0) {
            silentUntilNanos = now + 2 * timeout.toNanos();
            if (wasSilent) {
                turns.dismiss(this, timeout);
            }
        }
    }

    private void answered(ByteTurns.Turn turn, @Nullable KeyValueEntry entry) {
        long now = clock.getAsLong();
        answeredNanos = now;
        silentUntilNanos = now;
        sizes.returned(entry == null ? 0 : entry.getDataLen());
        turn.end(true);
    }

    @Override
    public boolean isSilent() {
        return silentUntilNanos - clock.getAsLong() > 0;
    }

    private long bytes() {
        return sizes.bytesOf(1);
    }
}
