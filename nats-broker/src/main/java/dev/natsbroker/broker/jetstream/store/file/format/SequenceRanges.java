package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import java.util.Arrays;

/**
 * Ranges of sequences, collected and then encoded as a list: for each range, in ascending order, the distance of its start from the end of the
 * previous one and its length minus one, both as LEB128 varints. Owned by one thread.
 */
public final class SequenceRanges {
    private static final int VARINT_MAX = 10;

    /** The start and end of each range, in insertion order. */
    private long[] bounds = {};

    private int used;

    public boolean isEmpty() {
        return used == 0;
    }

    /** The number of ranges. */
    public int size() {
        return used / 2;
    }

    public void clear() {
        used = 0;
        if (bounds.length > 1 << 12) {
            bounds = new long[0];
        }
    }

    public void add(long from, long to) {
        if (used > 0 && bounds[used - 1] + 1 == from) {
            bounds[used - 1] = to;
            return;
        }
        if (used == bounds.length) {
            bounds = Arrays.copyOf(bounds, Math.max(8, used * 2));
        }
        bounds[used++] = from;
        bounds[used++] = to;
    }

    public void forEach(RangeVisitor visitor) {
        for (int i = 0; i < used; i += 2) {
            visitor.range(bounds[i], bounds[i + 1]);
        }
    }

    /**
     * Sorts the ranges and merges those that touch or overlap. There may be hundreds of thousands, in a few ascending runs, while a lane
     * waits, so starts and ends are sorted separately as primitives. A gap is where as many ranges have ended as have started.
     */
    public void normalize() {
        if (isRising()) {
            return;
        }
        int count = size();
        long[] starts = new long[count];
        long[] ends = new long[count];
        for (int i = 0; i < count; i++) {
            starts[i] = bounds[2 * i];
            ends[i] = bounds[2 * i + 1];
        }
        Arrays.sort(starts);
        Arrays.sort(ends);
        used = 0;
        int first = 0;
        for (int i = 0; i < count; i++) {
            if (i + 1 == count || starts[i + 1] > ends[i] + 1) {
                bounds[used++] = starts[first];
                bounds[used++] = ends[i];
                first = i + 1;
            }
        }
    }

    private boolean isRising() {
        for (int i = 2; i < used; i += 2) {
            if (bounds[i - 1] >= bounds[i]) {
                return false;
            }
        }
        return true;
    }

    /** An upper bound of the bytes that {@link #encode} writes. */
    public int encodedMax() {
        return used * VARINT_MAX;
    }

    /** Writes the list, which has to be normalized; returns the position after it. */
    public int encode(byte[] target, int at) {
        long before = 0;
        int position = at;
        for (int i = 0; i < used; i += 2) {
            position = putVarint(target, position, bounds[i] - before);
            position = putVarint(target, position, bounds[i + 1] - bounds[i]);
            before = bounds[i + 1];
        }
        return position;
    }

    private static int putVarint(byte[] target, int at, long value) {
        long rest = value;
        int position = at;
        while ((rest & ~0x7FL) != 0) {
            target[position++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[position++] = (byte) rest;
        return position;
    }

    /** Adds the ranges of an encoded list; returns whether it was well-formed. */
    public boolean addEncoded(byte[] bytes, int from, int end) {
        long before = 0;
        int position = from;
        while (position < end) {
            long[] value = new long[2];
            for (int part = 0; part < 2; part++) {
                int shift = 0;
                byte b;
                do {
                    if (position == end || shift > 63) {
                        return false;
                    }
                    b = bytes[position++];
                    value[part] |= (b & 0x7FL) << shift;
                    shift += 7;
                } while (b < 0);
            }
            long start = before + value[0];
            before = start + value[1];
            if (start < 0 || before < start) {
                return false;
            }
            add(start, before);
        }
        return true;
    }
}
