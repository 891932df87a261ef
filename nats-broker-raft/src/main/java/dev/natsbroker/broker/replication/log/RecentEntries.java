package dev.natsbroker.broker.replication.log;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The in-memory tail of a log: all entries that are not durable yet, and some more for readers that keep up. Thread-safe. */
final class RecentEntries {
    /** The memory overhead of an entry, including the message that carried it. */
    private static final int OVERHEAD_BYTES = 512;

    private final Map<Long, Entry> byIndex = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private long first;

    RecentEntries(long first) {
        this.first = first;
    }

    void add(Entry entry) {
        byIndex.put(entry.index(), entry);
        bytes.addAndGet(entry.length() + OVERHEAD_BYTES);
    }

    long bytes() {
        return bytes.get();
    }

    /** The entries {@code from} to {@code to}, until their size reaches {@code bytesMax}; none if the first is not cached. */
    List<Entry> read(long from, long to, int bytesMax) {
        List<Entry> entries = new ArrayList<>();
        long taken = 0;
        for (long index = from; index <= to && (index == from || taken < bytesMax); index++) {
            Entry entry = byIndex.get(index);
            if (entry == null) {
                break;
            }
            entries.add(entry);
            taken += entry.length() + LogSegment.HEAD_BYTES;
        }
        return entries;
    }

    /** Called only by the log's writer. */
    void shrink(int bytesMax, long durable) {
        while (first <= durable && bytes.get() > bytesMax) {
            bytes.addAndGet(-requireNonNull(byIndex.remove(first++)).length() - OVERHEAD_BYTES);
        }
    }

    /** Called only by the log's writer, while nothing is appended. */
    void restartAt(long index) {
        byIndex.clear();
        bytes.set(0);
        first = index;
    }
}
