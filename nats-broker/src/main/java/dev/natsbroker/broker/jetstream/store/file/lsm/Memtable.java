package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The latest entries of a {@link DiskMap}: a hash table without an object per entry, which is sorted only when it is scanned or written. Owned by the
 * stream's lane. Once it no longer changes, any thread may use {@link #independentCursor}.
 */
final class Memtable {

    private static final int FIELDS = 4;
    private static final int KEY_AT = 0;
    private static final int KEY_LENGTH = 1;
    private static final int VALUE_AT = 2;
    private static final int VALUE_LENGTH = 3;

    /** The fields of an entry and its share of the slots. */
    private static final int ENTRY_BYTES = 40;

    private byte[] arena = {};
    private int used;
    private int[] fields = {};
    private int size;

    /** A hash above an entry's number + 1, or 0; linear probing, at most half full. */
    private long[] slots = new long[2];

    /** The entries that existed at the last scan, by key. */
    private int[] order = {};

    boolean isEmpty() {
        return size == 0;
    }

    long bytes() {
        return used + (long) size * ENTRY_BYTES;
    }

    /** Reads an entry, which may be a tombstone; returns whether there is one. */
    boolean get(byte[] key, int offset, int length, int hash, MapValue into) {
        long slot = slots[slotOf(key, offset, length, hash)];
        if (slot != 0) {
            into.decode(arena, field((int) slot - 1, VALUE_AT), field((int) slot - 1, VALUE_LENGTH));
        }
        return slot != 0;
    }

    void put(byte[] key, int offset, int length, int hash, MapValue value) {
        int slot = slotOf(key, offset, length, hash);
        int at = FIELDS * (slots[slot] == 0 ? insert(slot, key, offset, length, hash) : (int) slots[slot] - 1);
        int valueLength = value.encodedLength();
        if (valueLength > fields[at + VALUE_LENGTH]) {
            fields[at + VALUE_AT] = allocate(valueLength);
        }
        fields[at + VALUE_LENGTH] = valueLength;
        value.encode(arena, fields[at + VALUE_AT]);
    }

    private int slotOf(byte[] key, int offset, int length, int hash) {
        int slot = hash & slots.length - 1;
        while (slots[slot] != 0 && !isKey(slots[slot], key, offset, length, hash)) {
            slot = slot + 1 & slots.length - 1;
        }
        return slot;
    }

    private boolean isKey(long slot, byte[] key, int offset, int length, int hash) {
        return (int) (slot >>> 32) == hash
                && field((int) slot - 1, KEY_LENGTH) == length
                && Subjects.equal(arena, field((int) slot - 1, KEY_AT), key, offset, length);
    }

    private int insert(int slot, byte[] key, int offset, int length, int hash) {
        if (size * FIELDS == fields.length) {
            fields = Arrays.copyOf(fields, Math.max(FIELDS, fields.length * 2));
        }
        int at = allocate(length);
        System.arraycopy(key, offset, arena, at, length);
        fields[size * FIELDS + KEY_AT] = at;
        fields[size * FIELDS + KEY_LENGTH] = length;
        slots[slot] = (long) hash << 32 | ++size;
        if (size * 2 > slots.length) {
            rehash();
        }
        return size - 1;
    }

    private int allocate(int length) {
        if (arena.length - used < length) {
            arena = Arrays.copyOf(arena, Math.max(arena.length * 2, used + length));
        }
        used += length;
        return used - length;
    }

    private void rehash() {
        long[] larger = new long[slots.length * 2];
        for (long each : slots) {
            if (each != 0) {
                int slot = (int) (each >>> 32) & larger.length - 1;
                while (larger[slot] != 0) {
                    slot = slot + 1 & larger.length - 1;
                }
                larger[slot] = each;
            }
        }
        slots = larger;
    }

    private int field(int entry, int field) {
        return fields[entry * FIELDS + field];
    }

    /** A cursor for the lane, valid until the next change. Only the entries since the last scan are sorted. */
    KeyCursor cursor() {
        if (order.length < size) {
            order = withInserted(sorted(order.length, size));
        }
        return new Cursor(order);
    }

    /** A cursor that shares no state with those of the lane. */
    KeyCursor independentCursor() {
        return new Cursor(sorted(0, size));
    }

    private int[] withInserted(int[] added) {
        int[] all = new int[size];
        int taken = 0;
        for (int i = 0; i < added.length; i++) {
            int place = placeOf(order, arena, field(added[i], KEY_AT), field(added[i], KEY_LENGTH));
            System.arraycopy(order, taken, all, taken + i, place - taken);
            all[place + i] = added[i];
            taken = place;
        }
        System.arraycopy(order, taken, all, taken + added.length, order.length - taken);
        return all;
    }

    /** A merge sort, because the JDK sorts no ints with a comparator. */
    private int[] sorted(int from, int to) {
        int[] source = IntStream.range(from, to).toArray();
        int[] target = new int[source.length];
        for (int width = 1; width < source.length; width *= 2) {
            for (int low = 0; low < source.length; low += 2 * width) {
                merge(
                        source,
                        low,
                        Math.min(low + width, source.length),
                        Math.min(low + 2 * width, source.length),
                        target);
            }
            int[] merged = target;
            target = source;
            source = merged;
        }
        return source;
    }

    private void merge(int[] source, int low, int middle, int high, int[] target) {
        int left = low;
        int right = middle;
        int at = low;
        boolean overlaps = middle < high && precedes(source[middle], source[middle - 1]);
        while (overlaps && left < middle && right < high) {
            target[at++] = precedes(source[right], source[left]) ? source[right++] : source[left++];
        }
        System.arraycopy(source, left, target, at, middle - left);
        System.arraycopy(source, right, target, at + middle - left, high - right);
    }

    private boolean precedes(int entry, int other) {
        return compare(entry, arena, field(other, KEY_AT), field(other, KEY_LENGTH)) < 0;
    }

    private int compare(int entry, byte[] key, int offset, int length) {
        int at = field(entry, KEY_AT);
        return Arrays.compareUnsigned(arena, at, at + field(entry, KEY_LENGTH), key, offset, offset + length);
    }

    /** How many of the sorted entries are below a key. */
    private int placeOf(int[] entries, byte[] key, int offset, int length) {
        int low = 0;
        int high = entries.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(entries[middle], key, offset, length) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private final class Cursor extends KeyCursor {

        private final int[] entries;
        private int place;

        Cursor(int[] entries) {
            this.entries = entries;
            key = arena;
            value = arena;
        }

        @Override
        boolean seek(byte[] wanted, int offset, int length) {
            place = placeOf(entries, wanted, offset, length) - 1;
            return next();
        }

        @Override
        boolean next() {
            if (++place >= entries.length) {
                return false;
            }
            keyOffset = field(entries[place], KEY_AT);
            keyLength = field(entries[place], KEY_LENGTH);
            valueOffset = field(entries[place], VALUE_AT);
            valueLength = field(entries[place], VALUE_LENGTH);
            return true;
        }
    }
}
