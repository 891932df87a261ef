package dev.natsbroker.spring.outbox;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Publishes one batch: all keys at once, and a row only when the one before it in its key is stored. Owned by the relay's thread.
 *
 * <p>That rule alone keeps the order, whatever other relays do: a row's first copy is stored after that of its predecessor, and later copies
 * have the same message id.
 */
final class Round {
    /** After this time no key continues, so that a busy key does not delay the next batch. */
    private static final Duration SENDING = Duration.ofMillis(50);

    /** After this time the round ends. Responses that come later still count, and until then only their keys wait. */
    private static final Duration WAITING = Duration.ofMillis(150);

    private record Attempt(OutboxRow row, CompletableFuture<Outcome> outcome) {}

    private final RowPublisher publisher;
    private final Outcomes outcomes;
    private final BooleanSupplier hasLease;
    private final Map<Long, Queue<OutboxRow>> unsent = new LinkedHashMap<>();
    private final Map<Long, Attempt> inFlight = new HashMap<>();
    private final BlockingQueue<Attempt> answered = new LinkedBlockingQueue<>();

    Round(List<OutboxRow> rows, RowPublisher publisher, Outcomes outcomes, BooleanSupplier hasLease) {
        this.publisher = publisher;
        this.outcomes = outcomes;
        this.hasLease = hasLease;
        for (OutboxRow row : rows) {
            unsent.computeIfAbsent(row.keyHash(), key -> new ArrayDeque<>()).add(row);
        }
    }

    void run() throws InterruptedException {
        unsent.keySet().forEach(this::sendNext);
        long start = System.nanoTime();
        while (!inFlight.isEmpty()) {
            Attempt attempt = answered.poll(start + WAITING.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (attempt == null) {
                break;
            }
            long key = attempt.row().keyHash();
            Outcome outcome = attempt.outcome().join();
            inFlight.remove(key);
            outcomes.add(outcome);
            if (outcome instanceof Outcome.Stored && System.nanoTime() - start < SENDING.toNanos()) {
                sendNext(key);
            }
        }
        for (Attempt attempt : inFlight.values()) {
            outcomes.add(publisher.pending(attempt.row()));
            outcomes.addLater(attempt.outcome());
        }
    }

    /** Without the lease the row may have been published so long ago that its stream has forgotten the id. */
    private void sendNext(long key) {
        Queue<OutboxRow> rows = unsent.get(key);
        OutboxRow row = rows == null ? null : rows.poll();
        if (row != null && hasLease.getAsBoolean()) {
            Attempt attempt = new Attempt(row, publisher.publish(row));
            inFlight.put(key, attempt);
            attempt.outcome().thenRun(() -> answered.add(attempt));
        }
    }
}
