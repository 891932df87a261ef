package dev.natsbroker.broker.jetstream.store.file.subjects;

import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskMap;
import dev.natsbroker.broker.jetstream.store.file.lsm.MapValue;
import dev.natsbroker.broker.subject.Subjects;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;

/**
 * Visits the keys of a {@link DiskMap} that match a filter, in steps. It looks up literal filters, and scans the range of keys that begin with the
 * literal tokens of the others. After an {@link IOException} it continues behind the last key that it has visited. Owned by the stream's lane.
 */
final class PrefixScan {

    /** One key, or all keys that begin with {@code start}. */
    private record Range(byte[] start, boolean isPrefix) {

        static Range of(byte[] filter) {
            byte[] prefix = Subjects.literalPrefix(filter);
            return new Range(prefix, prefix.length < filter.length);
        }

        boolean contains(byte[] key, int length) {
            return (isPrefix ? length >= start.length : length == start.length)
                    && Subjects.equal(start, 0, key, 0, start.length);
        }
    }

    private static final Comparator<Range> ORDER =
            Comparator.comparing(Range::start, Arrays::compareUnsigned).thenComparing(range -> !range.isPrefix());

    private final DiskMap map;
    private final SubjectFilter filter;
    private final Deque<Range> ranges = new ArrayDeque<>();

    /** The last key that was examined in the first range. */
    private byte[] passed = {};

    private int passedLength = -1;
    private int left;

    PrefixScan(DiskMap map, SubjectFilter filter) {
        this.map = map;
        this.filter = filter;
        if (filter.isAll()) {
            ranges.add(new Range(new byte[0], true));
        }
        for (Range range :
                filter.filters().stream().map(Range::of).sorted(ORDER).toList()) {
            if (ranges.isEmpty() || !ranges.getLast().contains(range.start(), range.start().length)) {
                ranges.add(range);
            }
        }
    }

    /** Examines up to {@code work} keys, and visits those that match and are not removed; returns whether there is more. */
    boolean next(int work, DiskMap.Visitor visitor) throws IOException {
        left = work;
        while (left > 0 && !ranges.isEmpty()) {
            Range range = ranges.getFirst();
            if (range.isPrefix()) {
                map.scan(
                        resumeKey(range),
                        (key, length, value) -> range.contains(key, length) && examine(key, length, value, visitor));
            } else {
                MapValue value = new MapValue();
                if (!map.get(range.start(), 0, range.start().length, value)) {
                    value.clear();
                }
                examine(range.start(), range.start().length, value, visitor);
            }
            if (left > 0 || !range.isPrefix()) {
                ranges.pollFirst();
                passedLength = -1;
            }
        }
        return !ranges.isEmpty();
    }

    /** The lowest key above another is that key followed by a zero. */
    private byte[] resumeKey(Range range) {
        return passedLength < 0 ? range.start() : Arrays.copyOf(Arrays.copyOf(passed, passedLength), passedLength + 1);
    }

    private boolean examine(byte[] key, int length, MapValue value, DiskMap.Visitor visitor) {
        passed = passed.length < length ? new byte[2 * length] : passed;
        System.arraycopy(key, 0, passed, 0, length);
        passedLength = length;
        boolean isWanted = !value.isEmpty() && (filter.isLiteral() || filter.matches(key, 0, length));
        if (isWanted && !visitor.entry(key, length, value)) {
            ranges.clear();
        }
        return --left > 0 && !ranges.isEmpty();
    }
}
