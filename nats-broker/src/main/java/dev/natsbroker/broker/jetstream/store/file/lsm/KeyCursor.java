package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.jetstream.store.Varints;
import java.io.IOException;
import java.util.Arrays;

/** Iterates over entries in the unsigned byte order of their keys. The fields describe the current entry until it moves. Used by one thread. */
abstract class KeyCursor {

    static final byte[] NO_BYTES = {};

    byte[] key = NO_BYTES;
    int keyOffset;
    int keyLength;
    byte[] value = NO_BYTES;
    int valueOffset;
    int valueLength;

    /** Moves to the first entry whose key is not below the given one; returns whether there is one. */
    abstract boolean seek(byte[] wanted, int offset, int length) throws IOException;

    /** Moves to the next entry; returns whether there is one. */
    abstract boolean next() throws IOException;

    final boolean first() throws IOException {
        return seek(NO_BYTES, 0, 0);
    }

    /** Moves to the first entry whose key is above the given one; returns whether there is one. */
    final boolean seekAfter(byte[] passed, int offset, int length) throws IOException {
        return seek(passed, offset, length) && (compareKey(passed, offset, length) > 0 || next());
    }

    final int compareKey(byte[] other, int offset, int length) {
        return Arrays.compareUnsigned(key, keyOffset, keyOffset + keyLength, other, offset, offset + length);
    }

    final MapValue valueInto(MapValue target) {
        return target.decode(value, valueOffset, valueLength);
    }

    /** Whether the entry is a tombstone, or its first number is below {@code floor}. */
    final boolean isDead(long floor) {
        return valueLength == 0 || Varints.get(value, valueOffset) < floor;
    }

    /** Takes the current entry of another cursor. */
    final void pointAt(KeyCursor other) {
        key = other.key;
        keyOffset = other.keyOffset;
        keyLength = other.keyLength;
        value = other.value;
        valueOffset = other.valueOffset;
        valueLength = other.valueLength;
    }
}
