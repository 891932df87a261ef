package dev.natsbroker.broker.jetstream.store.file.subjects;

import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskMap;
import dev.natsbroker.broker.jetstream.store.file.lsm.MapValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The subjects of a large stream, in a {@link DiskMap}. A filter reads only the subjects that begin with its literal tokens. */
final class SpilledSubjects implements SubjectEntries {

    /** The bytes of {@link #putCounts}. */
    static final int COUNTS_BYTES = (SubjectEntry.LISTED_MAX + 1) * Long.BYTES;

    /** The most subjects that one query examines before it scans the segments instead. */
    private static final int FEW = 1024;

    final DiskMap map;
    private final MapValue value = new MapValue();
    private final SubjectEntry visited = new SubjectEntry();

    /** How many subjects have 1, 2, … messages; the last element counts all that have more. */
    private final long[] byCount = new long[SubjectEntry.LISTED_MAX + 1];

    private long size;

    SpilledSubjects(DiskMap map) {
        this.map = map;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public boolean find(byte[] subject, int offset, int length, SubjectEntry into) throws IOException {
        if (!map.get(subject, offset, length, value)) {
            return into.readAbsent();
        }
        into.read(value);
        return true;
    }

    @Override
    public void put(byte[] subject, int offset, int length, SubjectEntry entry) throws IOException {
        count(entry.storedCount(), -1);
        putNew(subject, offset, length, entry);
    }

    /** Stores the entry of a subject that is not in the map. */
    void putNew(byte[] subject, int offset, int length, SubjectEntry entry) throws IOException {
        count(entry.count(), 1);
        map.put(subject, offset, length, entry.writeTo(value));
    }

    private void count(long messages, int subjects) {
        if (messages > 0) {
            byCount[(int) Math.min(messages, byCount.length) - 1] += subjects;
            size += subjects;
        }
    }

    boolean mayExceed(long messages) {
        return Arrays.stream(byCount, (int) Math.max(0, Math.min(messages, byCount.length - 1)), byCount.length)
                .anyMatch(subjects -> subjects > 0);
    }

    @Override
    public boolean visitFew(SubjectFilter filter, SubjectEntry.Visitor visitor) throws IOException {
        return filter.filters().size() <= FEW
                && !new PrefixScan(map, filter).next(FEW, (subject, length, found) -> {
                    visitor.subject(subject, 0, length, visited.read(found));
                    return true;
                });
    }

    void clear() {
        map.clear();
        Arrays.fill(byCount, 0);
        size = 0;
    }

    void putCounts(ByteBuffer target) {
        Arrays.stream(byCount).forEach(target::putLong);
    }

    void takeCounts(ByteBuffer source) {
        Arrays.setAll(byCount, count -> source.getLong());
        size = Arrays.stream(byCount).sum();
    }
}
