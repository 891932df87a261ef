package dev.natsbroker.broker.subject;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An open-addressing hash table of {@link Keyed} values with linear probing. Hashes are stored next to the values, so that a probe
 * dereferences a value only if its hash matches. The initial slot of a hash is hash × capacity / 2³², which allows any capacity.
 *
 * <p>One thread at a time changes it, while any thread may call {@link #get}, {@link #values} and {@link #isEmpty}. A value never moves within an array, and no
 * slot between its initial one and its own becomes null, so a reader finds every value that is in the table for the whole of its call.
 */
@SuppressWarnings("NonAtomicVolatileUpdate") // one thread at a time writes
final class KeyTable<V extends Keyed> {
    /** The heap of an empty table. */
    static final int BYTES = 120;

    private static final int MIN_CAPACITY = 4;

    /** Takes the place of a removed value that a probe may have to pass. */
    private static final Keyed TOMBSTONE = new Keyed(FilterNode.NO_KEY) {};

    private volatile Cells<V> cells = new Cells<>(MIN_CAPACITY);
    private volatile int size;
    private int tombstones;

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    @Nullable
    V get(byte[] bytes, int offset, int length, int hash) {
        return cells.get(bytes, offset, length, hash);
    }

    /** The slots, for iteration without a lambda. */
    Cells<V> values() {
        return cells;
    }

    /** Adds a value whose key is not in the table. */
    void add(V value, int hash) {
        if ((size + tombstones + 1L) * 4 > cells.capacity() * 3L) {
            rebuild();
        }
        if (cells.place(value, hash) == TOMBSTONE) {
            tombstones--;
        }
        size++;
    }

    /** Replaces a value with another that has the same key. */
    void replace(V present, V replacement, int hash) {
        cells.values.setRelease(cells.slotOf(present, hash), replacement);
    }

    void remove(V present, int hash) {
        tombstones += cells.free(cells.slotOf(present, hash));
        size--;
        if (cells.capacity() > 4 * MIN_CAPACITY && size < cells.capacity() >> 3) {
            rebuild();
        }
    }

    void forEach(Consumer<? super V> action) {
        Cells<V> all = cells;
        for (int slot = 0; slot < all.capacity(); slot++) {
            V value = all.at(slot);
            if (value != null) {
                action.accept(value);
            }
        }
    }

    /** Continues with arrays that are half full. The old ones are not changed again, so their readers can finish. */
    private void rebuild() {
        Cells<V> old = cells;
        Cells<V> rebuilt = new Cells<>(Math.max(MIN_CAPACITY, 2 * size));
        for (int slot = 0; slot < old.capacity(); slot++) {
            V value = old.at(slot);
            if (value != null) {
                rebuilt.place(value, old.hashes[slot]);
            }
        }
        tombstones = 0;
        cells = rebuilt;
    }

    /** The arrays of a table. A hash is written before its value is released; if a reader sees a later hash, the value has been removed. */
    static final class Cells<V extends Keyed> {
        private final int[] hashes;
        private final AtomicReferenceArray<@Nullable Keyed> values;

        private Cells(int capacity) {
            hashes = new int[capacity];
            values = new AtomicReferenceArray<>(capacity);
        }

        int capacity() {
            return hashes.length;
        }

        /** The value in a slot below {@link #capacity()}. */
        @Nullable
        V at(int slot) {
            Keyed value = values.getAcquire(slot);
            return value == null || value == TOMBSTONE ? null : typed(value);
        }

        private @Nullable V get(byte[] bytes, int offset, int length, int hash) {
            for (int slot = home(hash); ; slot = next(slot)) {
                Keyed value = values.getAcquire(slot);
                if (value == null) {
                    return null;
                }
                if (hashes[slot] == hash && value != TOMBSTONE && Subjects.equal(value.key, bytes, offset, length)) {
                    return typed(value);
                }
            }
        }

        private int slotOf(V present, int hash) {
            int slot = home(hash);
            while (values.getPlain(slot) != present) {
                if (values.getPlain(slot) == null) {
                    throw new IllegalStateException("the value to replace or remove is not in the table");
                }
                slot = next(slot);
            }
            return slot;
        }

        /** Returns what was in the slot that the value has taken. */
        private @Nullable Keyed place(V value, int hash) {
            int slot = home(hash);
            while (at(slot) != null) {
                slot = next(slot);
            }
            Keyed before = values.getPlain(slot);
            hashes[slot] = hash;
            values.setRelease(slot, value);
            return before;
        }

        /** Removes the value in a slot, and returns the change in the number of tombstones: none is needed at the end of a probe run. */
        private int free(int slot) {
            values.setRelease(slot, TOMBSTONE);
            int change = 1;
            if (values.getPlain(next(slot)) == null) {
                for (int last = slot; values.getPlain(last) == TOMBSTONE; last = previous(last)) {
                    values.setRelease(last, null);
                    change--;
                }
            }
            return change;
        }

        private int next(int slot) {
            return slot + 1 == capacity() ? 0 : slot + 1;
        }

        private int previous(int slot) {
            return (slot == 0 ? capacity() : slot) - 1;
        }

        private int home(int hash) {
            return (int) ((hash & 0xFFFF_FFFFL) * capacity() >>> 32);
        }

        @SuppressWarnings("unchecked") // all values but the tombstone came through place or replace
        private V typed(Keyed value) {
            return (V) value;
        }
    }
}
