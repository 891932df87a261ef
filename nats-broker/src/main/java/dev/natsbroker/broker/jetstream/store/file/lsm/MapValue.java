package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.jetstream.store.Varints;
import java.util.Arrays;

/** A value of a {@link DiskMap}: a list of non-negative numbers, stored as varints. An empty one is a tombstone. Reused; used by one thread. */
public final class MapValue {

    private long[] numbers = new long[8];
    private int size;

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public long get(int index) {
        return numbers[index];
    }

    public MapValue clear() {
        size = 0;
        return this;
    }

    public MapValue add(long number) {
        if (size == numbers.length) {
            numbers = Arrays.copyOf(numbers, size * 2);
        }
        numbers[size++] = number;
        return this;
    }

    int encodedLength() {
        int length = 0;
        for (int i = 0; i < size; i++) {
            length += Varints.length(numbers[i]);
        }
        return length;
    }

    void encode(byte[] target, int offset) {
        int at = offset;
        for (int i = 0; i < size; i++) {
            at = Varints.put(numbers[i], target, at);
        }
    }

    MapValue decode(byte[] bytes, int offset, int length) {
        size = 0;
        for (int at = offset; at < offset + length; at += Varints.length(numbers[size - 1])) {
            add(Varints.get(bytes, at));
        }
        return this;
    }
}
