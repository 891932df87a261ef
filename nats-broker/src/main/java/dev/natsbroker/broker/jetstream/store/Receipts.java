package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.jetstream.store.DeadLetterState.Receipt;
import java.util.UUID;

/**
 * The digests of one consumer's latest dead letters, oldest first, and whether each is settled. Owned by the stream's lane.
 *
 * <p>A map would need three times the memory. Entries are only appended: a removed one keeps its place, also in the index, until the arrays are
 * full and are built anew.
 */
final class Receipts {
    /** Bounds the size of a snapshot. Older dead letters cannot be verified. */
    static final int COUNT_MAX = 100_000;

    private static final byte REMOVED = 0;
    private static final byte WRITTEN = 1;
    private static final byte SETTLED = 2;
    private static final int NONE = -1;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** The digests in a client's archive could be chosen to collide otherwise. It does not affect the order. */
    private final long seed = System.identityHashCode(this) * MULTIPLIER;

    /** Two numbers for each entry. */
    private long[] digests = {};

    private byte[] states = {};

    /** An open-addressed table of entry numbers plus one. It is larger than the number of entries, so a search ends. */
    private int[] index = {0};

    private int first;
    private int end;
    private int count;

    int count() {
        return count;
    }

    Receipt find(UUID digest) {
        int entry = entryOf(digest);
        return entry == NONE ? Receipt.NONE : states[entry] == SETTLED ? Receipt.SETTLED : Receipt.WRITTEN;
    }

    /** Adds or changes a receipt, which becomes the newest. */
    void put(UUID digest, boolean isSettled) {
        int known = entryOf(digest);
        if (known != NONE) {
            remove(known);
        }
        removeOldest(COUNT_MAX - 1);
        if (end == states.length) {
            rebuild();
        }
        append(digest.getMostSignificantBits(), digest.getLeastSignificantBits(), isSettled ? SETTLED : WRITTEN);
    }

    /** Drops all but the newest {@code kept}, and frees their memory. */
    void keepNewest(int kept) {
        removeOldest(kept);
        if (states.length > capacity()) {
            rebuild();
        }
    }

    void writeTo(ConsumerEffects records) {
        for (int entry = first; entry < end; entry++) {
            if (states[entry] != REMOVED) {
                records.receipt(new UUID(digests[2 * entry], digests[2 * entry + 1]), states[entry] == SETTLED);
            }
        }
    }

    private int entryOf(UUID digest) {
        long high = digest.getMostSignificantBits();
        long low = digest.getLeastSignificantBits();
        for (int slot = slotOf(high, low); index[slot] != 0; slot = after(slot)) {
            int entry = index[slot] - 1;
            if (digests[2 * entry] == high && digests[2 * entry + 1] == low) {
                return states[entry] == REMOVED ? NONE : entry;
            }
        }
        return NONE;
    }

    private void append(long high, long low, byte state) {
        int slot = slotOf(high, low);
        // A digest that is added again takes over its slot, so that repeating one does not lengthen the searches.
        while (index[slot] != 0 && (digests[2 * index[slot] - 2] != high || digests[2 * index[slot] - 1] != low)) {
            slot = after(slot);
        }
        digests[2 * end] = high;
        digests[2 * end + 1] = low;
        states[end] = state;
        index[slot] = ++end;
        count++;
    }

    private void removeOldest(int kept) {
        for (; count > kept; first++) {
            if (states[first] != REMOVED) {
                remove(first);
            }
        }
    }

    private void remove(int entry) {
        states[entry] = REMOVED;
        count--;
    }

    private int capacity() {
        return count + count / 8 + 4;
    }

    private void rebuild() {
        long[] oldDigests = digests;
        byte[] oldStates = states;
        int from = first;
        int to = end;
        int capacity = capacity();
        digests = new long[2 * capacity];
        states = new byte[capacity];
        index = new int[capacity + capacity / 3 + 1];
        first = 0;
        end = 0;
        count = 0;
        for (int entry = from; entry < to; entry++) {
            if (oldStates[entry] != REMOVED) {
                append(oldDigests[2 * entry], oldDigests[2 * entry + 1], oldStates[entry]);
            }
        }
    }

    private int slotOf(long high, long low) {
        long hash = mix(mix(high ^ seed) ^ low);
        return (int) (((hash >>> 32) * index.length) >>> 32);
    }

    private static long mix(long value) {
        long product = value * MULTIPLIER;
        return (product ^ (product >>> 32)) * MULTIPLIER;
    }

    private int after(int slot) {
        return slot + 1 == index.length ? 0 : slot + 1;
    }
}
