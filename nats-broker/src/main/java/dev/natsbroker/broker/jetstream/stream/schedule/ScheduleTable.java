package dev.natsbroker.broker.jetstream.stream.schedule;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The schedules of a stream by subject and by the time at which they fire. Owned by the lane. */
final class ScheduleTable {
    /**
     * One schedule.
     *
     * @param subject its subject as {@link ScheduleChecks#key} writes it
     * @param sequence of the message that is the schedule
     * @param dueNanos when it fires, in nanoseconds since the epoch
     * @param setBy the sequence of the message that determined this time: the schedule, or the last message it published
     */
    record Entry(String subject, long sequence, long dueNanos, long setBy) {}

    private static final long ENTRY_BYTES = 250;

    private long subjectBytes;
    private final Map<String, Entry> bySubject = new HashMap<>();
    private final TreeSet<Entry> byTime =
            new TreeSet<>(Comparator.comparingLong(Entry::dueNanos).thenComparingLong(Entry::sequence));

    /** Adds a schedule, replacing any previous one on that subject. */
    void put(String subject, long sequence, long dueNanos) {
        Entry before = bySubject.get(subject);
        if (before == null || before.sequence <= sequence) {
            replace(new Entry(subject, sequence, dueNanos, sequence));
        }
    }

    /** Sets the next firing time to {@code dueNanos}, as recorded in message {@code setBy}. */
    void next(String subject, long dueNanos, long setBy) {
        Entry before = bySubject.get(subject);
        if (before != null && before.setBy < setBy) {
            replace(new Entry(subject, before.sequence, dueNanos, setBy));
        }
    }

    /** Reschedules an entry that could not fire, or after a step of the wall clock. */
    void postpone(Entry entry, long dueNanos) {
        if (entry.equals(bySubject.get(entry.subject))) {
            replace(new Entry(entry.subject, entry.sequence, dueNanos, entry.setBy));
        }
    }

    private void replace(Entry entry) {
        remove(entry.subject);
        bySubject.put(entry.subject, entry);
        byTime.add(entry);
        subjectBytes += entry.subject.length();
    }

    @Nullable
    Entry get(String subject) {
        return bySubject.get(subject);
    }

    void remove(String subject) {
        Entry entry = bySubject.remove(subject);
        if (entry != null) {
            byTime.remove(entry);
            subjectBytes -= subject.length();
        }
    }

    void removeIf(Predicate<Entry> condition) {
        if (byTime.removeIf(condition)) {
            bySubject.values().removeIf(condition);
            subjectBytes = bySubject.keySet().stream().mapToLong(String::length).sum();
        }
    }

    /** The schedule that fires first, or null if there is none. */
    @Nullable
    Entry first() {
        return byTime.isEmpty() ? null : byTime.first();
    }

    /** All schedules, in firing order. */
    Iterable<Entry> byTime() {
        return byTime;
    }

    /** A snapshot of all schedules. */
    List<Entry> all() {
        return List.copyOf(byTime);
    }

    int size() {
        return byTime.size();
    }

    /** Each has a subject of its own, which the store's indexes hold too. */
    long heapBytes() {
        return size() * ENTRY_BYTES + 3 * subjectBytes;
    }
}
