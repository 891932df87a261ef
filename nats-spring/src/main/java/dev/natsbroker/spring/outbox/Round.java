package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.producer.KeyChain;
import dev.natsbroker.spring.outbox.table.OutboxRow;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
 * Publishes one batch: all keys at once, and the rows of a key so that none can be stored before its predecessor. A stream that checks the order
 * gets them all together, and any other one at a time. Owned by the relay's thread.
 *
 * <p>That rule alone keeps the order, whatever other relays do: a row's first copy is stored after that of its predecessor, and later copies
 * have the same message id.
 */
final class Round {
    /** After this time no key continues, so that one that needs a round trip for each row does not delay the next batch for long. */
    private static final Duration SENDING = Duration.ofSeconds(1);
    /** The round ends after this time, which is the network's and so real, without a response. Those that come later still count, and until then only their keys wait. */
    private static final Duration SILENCE = Duration.ofMillis(150);

    /**
     * A key whose rows are not all stored yet.
     *
     * @param sent how many of its rows are stored or under way; 0 if one has failed
     */
    record Unfinished(long hash, int rows, int sent) {}

    private record Attempt(Key key, OutboxRow row, CompletableFuture<Outcome> outcome) {}

    private static final class Key {
        final KeyChain chain = new KeyChain();
        final Queue<OutboxRow> unsent = new ArrayDeque<>();
        final Map<Long, Attempt> inFlight = new LinkedHashMap<>();
        int rows;
        int stored;
        boolean hasFailed;
    }

    private final RowPublisher publisher;
    private final Outcomes outcomes;
    private final BooleanSupplier areRowsCurrent;
    private final Map<Long, Key> keys = new LinkedHashMap<>();
    private final BlockingQueue<Attempt> answered = new LinkedBlockingQueue<>();
    private int inFlight;

    Round(List<OutboxRow> rows, RowPublisher publisher, Outcomes outcomes, BooleanSupplier areRowsCurrent) {
        this.publisher = publisher;
        this.outcomes = outcomes;
        this.areRowsCurrent = areRowsCurrent;
        for (OutboxRow row : rows) {
            Key key = keys.computeIfAbsent(row.keyHash(), hash -> new Key());
            key.unsent.add(row);
            key.rows++;
        }
    }

    List<Unfinished> run(NatsClock clock) throws InterruptedException {
        keys.values().forEach(this::send);
        long start = clock.nanoTime();
        while (inFlight > 0) {
            Attempt attempt = answered.poll(SILENCE.toNanos(), TimeUnit.NANOSECONDS);
            if (attempt == null) {
                break;
            }
            Key key = attempt.key();
            Outcome outcome = attempt.outcome().join();
            key.inFlight.remove(attempt.row().id());
            inFlight--;
            outcomes.add(attempt.row().keyHash(), outcome);
            if (outcome instanceof Outcome.Stored) {
                key.stored++;
            } else {
                key.hasFailed = true;
            }
            if (key.hasFailed || clock.nanoTime() - start >= SENDING.toNanos()) {
                key.unsent.clear();
            } else if (key.inFlight.isEmpty()) {
                send(key);
            }
        }
        keys.forEach(this::leaveForLater);
        List<Unfinished> unfinished = new ArrayList<>();
        keys.forEach((hash, key) -> {
            if (key.stored < key.rows) {
                unfinished.add(new Unfinished(hash, key.rows, key.hasFailed ? 0 : key.stored + key.inFlight.size()));
            }
        });
        return unfinished;
    }

    /** After a pause that outlasts the lease, another relay may have published a row so long ago that its stream has forgotten the id. */
    private void send(Key key) {
        while (!key.unsent.isEmpty() && areRowsCurrent.getAsBoolean()) {
            OutboxRow row = key.unsent.element();
            CompletableFuture<Outcome> outcome = publisher.publish(row, key.chain, key.inFlight.isEmpty());
            if (outcome == null) {
                return;
            }
            Attempt attempt = new Attempt(key, key.unsent.remove(), outcome);
            key.inFlight.put(row.id(), attempt);
            inFlight++;
            outcome.thenRun(() -> answered.add(attempt));
            if (outcome.isDone() && !(outcome.join() instanceof Outcome.Stored)) {
                return;
            }
        }
    }

    private void leaveForLater(long hash, Key key) {
        List<Attempt> open = List.copyOf(key.inFlight.values());
        if (!open.isEmpty()) {
            outcomes.add(hash, publisher.pending(open.get(0).row()));
            outcomes.addLater(hash, open.stream().map(Attempt::outcome).toList());
        }
    }
}
