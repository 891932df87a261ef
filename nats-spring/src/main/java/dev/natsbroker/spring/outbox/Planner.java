package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.Wakeup.OwnRow;
import dev.natsbroker.spring.outbox.table.OutboxRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Decides what a relay does about the rows that a poll has found. Owned by the relay's thread.
 *
 * <p>While there are few rows and nobody has the lease, each instance sends those that it has committed itself, and leaves the others to their
 * instances. It takes the lease, and sends all rows, when there are many, or when one stays. This only divides the work: if two relays do send a
 * row, its stream stores it once and in order, as {@link Round} explains.
 */
final class Planner {
    /** How long a row is left to the instance that has committed it. By then a slow stream has made that one hold the row. */
    static final Duration FOR_OTHERS = Duration.ofMillis(200);
    /** The same, if a row of this instance waits behind it. */
    static final Duration BEHIND_OTHERS = Duration.ofMillis(50);

    private static final Duration SHORTEST_WAIT = Duration.ofMillis(3);
    /** For so long after a sign of another relay, it may be sending rows. */
    private static final Duration OTHERS_ACTIVE = Duration.ofSeconds(10);

    /** What to do. */
    sealed interface Plan {}

    /** Send these rows, if any, without the lease. */
    record SendOwn(List<OutboxRow> rows) implements Plan {}

    /** Take the lease and send all rows; {@code mayOverlap} if other instances may be sending some of them. */
    record SendAll(boolean mayOverlap) implements Plan {}

    /** Another relay has the lease, and sends all rows. */
    record Leave() implements Plan {}

    private final Duration pollInterval;
    private final LongSupplier nanoTime;
    /** The rows that this instance has committed and not sent, and since when they wait. */
    private final Map<OwnRow, Long> own = new HashMap<>();
    /** When other rows were first seen, by their ids. */
    private final Map<Long, Long> others = new HashMap<>();

    /** From when other instances no longer count as active. */
    private long aloneFrom;
    /** At the start the table may have rows that an earlier run has left. */
    private boolean isAnyRowWanted = true;

    Planner(Duration pollInterval, LongSupplier nanoTime) {
        this.pollInterval = pollInterval;
        this.nanoTime = nanoTime;
        this.aloneFrom = nanoTime.getAsLong();
    }

    /** Takes the signals so far, and returns the rows whose messages the next poll should load. */
    Collection<OwnRow> prepare(Wakeup wakeup) {
        wakeup.clear();
        long now = nanoTime.getAsLong();
        wakeup.takeCommitted().forEach(row -> own.putIfAbsent(row, now));
        boolean areTooMany = own.size() > Poll.MAX_ROWS
                || own.keySet().stream().mapToLong(OwnRow::bytes).sum() > Batch.MAX_BYTES;
        isAnyRowWanted |= wakeup.takeSignalForAnyRow() || areTooMany;
        return isAnyRowWanted ? List.of() : own.keySet();
    }

    Plan plan(Poll poll) {
        long now = nanoTime.getAsLong();
        boolean wasAnyRowWanted = isAnyRowWanted;
        isAnyRowWanted = false;
        if (poll.isLeased() || isRowOfOthersGone(poll)) {
            aloneFrom = now + OTHERS_ACTIVE.toNanos();
        }
        if (poll.isLeased()) {
            return new Leave();
        }
        Map<OwnRow, Long> announced = new HashMap<>(own);
        List<OutboxRow> sendable = divide(poll.due(), announced, now);
        if (poll.hasMore()
                || (wasAnyRowWanted && !poll.due().isEmpty())
                || poll.due().stream().anyMatch(Poll.Row::wasAttempted)
                || longestWait(others, now) >= FOR_OTHERS.toNanos()
                || longestWait(own, now) >= BEHIND_OTHERS.toNanos()) {
            own.putAll(announced); // in case that the lease is refused
            return new SendAll(!others.isEmpty() && now - aloneFrom < 0);
        }
        return new SendOwn(sendable);
    }

    private boolean isRowOfOthersGone(Poll poll) {
        return !poll.hasMore()
                && !poll.due().stream().map(Poll.Row::id).toList().containsAll(others.keySet());
    }

    /** Returns the own rows that no other row of their keys precedes, and notes the rest as waiting. */
    private List<OutboxRow> divide(List<Poll.Row> due, Map<OwnRow, Long> announced, long now) {
        Map<Long, Long> seenBefore = new HashMap<>(others);
        forgetRows();
        List<OutboxRow> sendable = new ArrayList<>();
        Set<Long> keysOfOthers = new HashSet<>();
        for (Poll.Row row : due) {
            OutboxRow message = row.message();
            Long since = message == null ? null : announced.get(OwnRow.of(message));
            if (message == null || since == null) {
                others.put(row.id(), seenBefore.getOrDefault(row.id(), now));
                keysOfOthers.add(row.keyHash());
            } else if (keysOfOthers.contains(row.keyHash())) {
                own.put(OwnRow.of(message), since);
            } else {
                sendable.add(message);
            }
        }
        return sendable;
    }

    /** This relay has sent all that was due, or cannot send anything before its next poll. */
    void forgetRows() {
        own.clear();
        others.clear();
    }

    /** The next plan is to send all rows that are due. */
    void wantAnyRow() {
        isAnyRowWanted = true;
    }

    /**
     * Another relay has the lease. It may have made its last pass before the latest commits here, so those are looked after for a while. It also
     * polls after its release, and takes the lease again for rows that stay.
     */
    void leaveToHolder() {
        long now = nanoTime.getAsLong();
        own.values().removeIf(since -> now - since >= FOR_OTHERS.toNanos());
        if (own.size() > Poll.MAX_ROWS) {
            own.clear();
        }
        others.clear();
    }

    /** When to poll again if no signal comes. For own rows the time doubles with each poll. */
    Duration untilNextPoll() {
        long now = nanoTime.getAsLong();
        long nanos = pollInterval.toNanos();
        if (!others.isEmpty()) {
            nanos = Math.min(nanos, FOR_OTHERS.toNanos() - longestWait(others, now));
        }
        if (!own.isEmpty()) {
            nanos = Math.min(nanos, Math.max(SHORTEST_WAIT.toNanos(), now - Collections.max(own.values())));
        }
        return Duration.ofNanos(nanos);
    }

    private static long longestWait(Map<?, Long> since, long now) {
        return since.values().stream().mapToLong(time -> now - time).max().orElse(0);
    }
}
