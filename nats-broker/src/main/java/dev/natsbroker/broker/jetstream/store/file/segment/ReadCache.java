package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;

/**
 * Caches records that were read from files by random access, so that hot data, like the values of a key-value store, needs no further read.
 * Stored records never change and removed ones are never looked up, so no invalidation is needed when files change.
 *
 * <p>The records are stored consecutively in a ring buffer, which starts small and grows with use. The newest overwrites the oldest, and a hit
 * in the older half is copied to the front, so that hot records stay. Shared by the streams of a lane and owned by it.
 */
public final class ReadCache {
    private static final int CAPACITY_MIN = 256 << 10;
    private static final int CAPACITY_MAX = 4 << 20;
    /** A record may take at most this fraction (one nth) of the ring. */
    private static final int SHARE = 64;
    /** The bytes of the ring per hash slot. */
    private static final int BYTES_PER_SLOT = 128;
    /** The number of slots probed for a record. */
    private static final int PROBES = 4;

    private static final int ASSET = Long.BYTES;

    private byte[] ring = {};
    private long[] slots = {};
    /** The position of the next record; positions keep increasing when the ring wraps. */
    private long head;

    private int at;
    private final HeapAllowance allowance = new HeapAllowance(HeapPlan.READ_CACHES, () -> ring.length);

    /** The ring does not grow before the head is here. */
    private long nextGrowth;

    /** Lets it grow only while the read caches of that budget together stay within their limit. */
    public void countIn(HeapBudget budget) {
        allowance.countIn(budget);
    }

    /** Forgets all records, and leaves the memory to the other caches. */
    public void clear() {
        ring = new byte[0];
        slots = new long[0];
    }

    /** The bytes that hold the record that was found last. */
    byte[] bytes() {
        return ring;
    }

    /** Where in {@link #bytes} it starts; valid until the next call of {@link #find} or {@link #put}. */
    int at() {
        return at;
    }

    /** Looks up a record; on a hit, {@link #bytes} and {@link #at} locate it. */
    boolean find(long asset, long sequence) {
        int hash = hash(asset, sequence);
        for (int i = 0; i < PROBES && ring.length > 0; i++) {
            int slot = hash + i & slots.length - 1;
            long place = slots[slot];
            if (isKept(place) && holds(place, asset, sequence)) {
                if (head - place > ring.length / 2) {
                    place = append(asset, ring, recordAt(place));
                    slots[slot] = place;
                }
                at = recordAt(place);
                return true;
            }
        }
        return false;
    }

    /** Caches an intact record after a miss, unless it is too large. */
    void put(long asset, byte[] buffer, int start) {
        int size = ASSET + RecordCodec.length(buffer, start);
        if (size > CAPACITY_MAX / SHARE) {
            return;
        }
        if (ring.length == 0 || head + size > nextGrowth && mayGrow()) {
            startAnew(Math.max(CAPACITY_MIN, ring.length * 2));
        }
        slots[slotFor(hash(asset, RecordCodec.sequence(buffer, start)))] = append(asset, buffer, start);
    }

    /** Asked once for each pass through the ring. */
    private boolean mayGrow() {
        nextGrowth = head + ring.length;
        long doubled = 2L * ring.length;
        return doubled <= CAPACITY_MAX
                && doubled + allowance.heldByOthers() <= HeapPlan.READ_CACHES.limit()
                && allowance.allows(doubled);
    }

    private void startAnew(int capacity) {
        ring = new byte[capacity];
        slots = new long[capacity / BYTES_PER_SLOT];
        head = 2L * capacity; // an unused slot holds 0, which then counts as overwritten
        nextGrowth = head + capacity;
    }

    /** Writes a record after the newest one, or at the start of the ring if it does not fit before its end; returns its position. */
    private long append(long asset, byte[] buffer, int start) {
        int length = RecordCodec.length(buffer, start);
        int left = ring.length - offset(head);
        long place = ASSET + length <= left ? head : head + left;
        System.arraycopy(
                buffer, start, ring, recordAt(place), length); // first: the record may be in what is overwritten
        Bytes.putLong(ring, offset(place), asset);
        head = place + ASSET + length;
        return place;
    }

    /** An unused slot for a record, or else the candidate slot with the oldest record. */
    private int slotFor(int hash) {
        int oldest = hash & slots.length - 1;
        for (int i = 1; i < PROBES; i++) {
            int slot = hash + i & slots.length - 1;
            oldest = slots[slot] < slots[oldest] ? slot : oldest;
        }
        return oldest;
    }

    private boolean isKept(long place) {
        return head - place <= ring.length;
    }

    private boolean holds(long place, long asset, long sequence) {
        return Bytes.getLong(ring, offset(place)) == asset && RecordCodec.sequence(ring, recordAt(place)) == sequence;
    }

    private int recordAt(long place) {
        return offset(place) + ASSET;
    }

    private int offset(long place) {
        return (int) (place & ring.length - 1);
    }

    private static int hash(long asset, long sequence) {
        long mixed = (asset + sequence) * 0x9E3779B97F4A7C15L;
        return (int) (mixed >>> 32);
    }
}
