package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A set of sequences, stored as ranges that neither touch nor overlap. Owned by one thread. */
public final class SequenceSet {
    private final TreeMap<Long, Long> ranges = new TreeMap<>();
    private long count;

    /** The number of sequences. */
    public long count() {
        return count;
    }

    /** Adds a range, {@code to} inclusive; returns how many of its sequences are new. */
    public long add(long from, long to) {
        if (to < from) {
            return 0;
        }
        long before = count;
        remove(from, to);
        long start = from;
        long end = to;
        Map.Entry<Long, Long> left = ranges.lowerEntry(from);
        if (left != null && left.getValue() == from - 1) {
            start = left.getKey();
        }
        Long right = ranges.remove(to + 1);
        if (right != null) {
            end = right;
        }
        ranges.put(start, end);
        count += to - from + 1;
        return count - before;
    }

    /** Removes a range, {@code to} inclusive; returns how many of its sequences were present. */
    public long remove(long from, long to) {
        long before = count;
        Map.Entry<Long, Long> last = ranges.floorEntry(to);
        while (last != null && last.getValue() >= from) {
            long start = last.getKey();
            long end = last.getValue();
            ranges.remove(start);
            count -= end - start + 1;
            put(start, Math.min(end, from - 1));
            put(Math.max(start, to + 1), end);
            last = start < from ? null : ranges.floorEntry(to);
        }
        return before - count;
    }

    private void put(long from, long to) {
        if (from <= to) {
            ranges.put(from, to);
            count += to - from + 1;
        }
    }

    public boolean contains(long sequence) {
        return sequence == next(sequence);
    }

    /** The lowest sequence at or after {@code from}, or 0. */
    public long next(long from) {
        Map.Entry<Long, Long> around = ranges.floorEntry(from);
        if (around != null && around.getValue() >= from) {
            return from;
        }
        return Objects.requireNonNullElse(ranges.higherKey(from), 0L);
    }

    /** The end of the range that holds {@code sequence}. */
    public long endOf(long sequence) {
        return ranges.floorEntry(sequence).getValue();
    }

    /** Writes the length in bytes as u32, and the ranges as in a record of deletes. */
    public byte[] encode() {
        SequenceRanges list = new SequenceRanges();
        ranges.forEach(list::add);
        byte[] bytes = new byte[Integer.BYTES + list.encodedMax()];
        int end = list.encode(bytes, Integer.BYTES);
        Bytes.putInt(bytes, 0, end - Integer.BYTES);
        return Arrays.copyOf(bytes, end);
    }

    /** Reads what {@link #encode} has written, from a little-endian buffer. */
    public static SequenceSet decode(ByteBuffer source) {
        byte[] bytes = Bytes.takeSized(source);
        SequenceRanges list = new SequenceRanges();
        if (!list.addEncoded(bytes, 0, bytes.length)) {
            throw new IllegalArgumentException("A list of sequences contradicts itself");
        }
        SequenceSet set = new SequenceSet();
        list.forEach(set::add);
        return set;
    }

    public void forEach(RangeVisitor visitor) {
        ranges.forEach(visitor::range);
    }

    /** Visits the ranges within {@code from} and {@code to}, in ascending order. */
    public void forEach(long from, long to, RangeVisitor visitor) {
        Long first = ranges.floorKey(from);
        for (Map.Entry<Long, Long> range :
                ranges.tailMap(first == null ? from : first, true).entrySet()) {
            if (range.getKey() > to) {
                return;
            }
            if (range.getValue() >= from) {
                visitor.range(Math.max(from, range.getKey()), Math.min(to, range.getValue()));
            }
        }
    }

    /** The lowest {@code most} sequences. */
    public List<Long> list(int most) {
        List<Long> list = new ArrayList<>();
        for (Map.Entry<Long, Long> range : ranges.entrySet()) {
            for (long sequence = range.getKey(); sequence <= range.getValue(); sequence++) {
                if (list.size() == most) {
                    return list;
                }
                list.add(sequence);
            }
        }
        return list;
    }
}
