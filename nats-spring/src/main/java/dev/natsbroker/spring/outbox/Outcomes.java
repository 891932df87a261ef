package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;

/**
 * Outcomes that the table does not show yet. They are kept while the database is away, so that stored rows are not published again. Owned by
 * the relay's thread; late outcomes arrive on others.
 */
final class Outcomes {
    private static final Logger log = OneLineLogger.of(OutboxRelay.class);
    private static final Duration BETWEEN_WARNINGS = Duration.ofSeconds(30);

    private record OfKey(long keyHash, Outcome outcome) {}

    private final OutboxTable table;
    private final Wakeup wakeup;
    private final NatsClock clock;
    private final Queue<OfKey> unwritten = new ConcurrentLinkedQueue<>();
    /** By the hashes of their keys. */
    private final Map<Long, CompletableFuture<Void>> late = new HashMap<>();

    private long nextWarning;

    Outcomes(OutboxTable table, Wakeup wakeup, NatsClock clock) {
        this.table = table;
        this.wakeup = wakeup;
        this.clock = clock;
        this.nextWarning = clock.nanoTime();
    }

    void add(long keyHash, Outcome outcome) {
        unwritten.add(new OfKey(keyHash, outcome));
    }

    void addLater(long keyHash, List<CompletableFuture<Outcome>> outcomes) {
        CompletableFuture<Void> added = CompletableFuture.allOf(outcomes.stream()
                .map(outcome -> outcome.thenAccept(known -> add(keyHash, known)))
                .toArray(CompletableFuture<?>[]::new));
        late.put(keyHash, added);
        added.thenRun(wakeup::signal);
    }

    /** Whether the table has yet to show what became of some rows of the key. */
    boolean isLate(long keyHash) {
        return late.containsKey(keyHash);
    }

    void awaitLate(Duration limit) throws InterruptedException {
        clock.awaitDone(
                clock.deadlineAfter(limit),
                CompletableFuture.allOf(late.values().toArray(CompletableFuture<?>[]::new)));
    }

    void write() {
        List<Long> ended = late.keySet().stream()
                .filter(keyHash -> Objects.requireNonNull(late.get(keyHash)).isDone())
                .toList();
        List<OfKey> all = List.copyOf(unwritten);
        List<Outcome.Failed> failed = only(Outcome.Failed.class, all);
        List<Outcome.Rejected> rejected = only(Outcome.Rejected.class, all);
        table.delete(all.stream()
                .filter(each -> each.outcome() instanceof Outcome.Stored)
                .map(each -> new OutboxTable.Sent(each.outcome().id(), each.keyHash()))
                .toList());
        table.hold(only(Outcome.Pending.class, all));
        table.postpone(failed);
        table.park(rejected);
        all.forEach(written -> unwritten.remove());
        ended.forEach(late::remove);
        logFailed(failed);
        rejected.forEach(Outcomes::logParked);
    }

    private static <T extends Outcome> List<T> only(Class<T> kind, List<OfKey> all) {
        return all.stream()
                .map(OfKey::outcome)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    private void logFailed(List<Outcome.Failed> failed) {
        if (failed.isEmpty() || clock.nanoTime() - nextWarning < 0) {
            return;
        }
        nextWarning = clock.nanoTime() + BETWEEN_WARNINGS.toNanos();
        Outcome.Failed first = failed.get(0);
        log.warn(
                "{} rows of the outbox will be tried again, the first of them row {} to '{}': {}",
                failed.size(),
                first.id(),
                first.subject(),
                first.reason());
    }

    private static void logParked(Outcome.Rejected row) {
        log.error(
                "Row {} of the outbox, to '{}', is parked: {}. The later rows of its key wait until you retry or discard it",
                row.id(),
                row.subject(),
                row.reason());
    }
}
