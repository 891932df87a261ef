package dev.natsbroker.broker.jetstream.store;

import java.util.Arrays;
import java.util.Comparator;

/**
 * The delivered messages that a consumer still tracks: unacknowledged ones ("pending"), and those that have reached {@code max_deliver}
 * ("exhausted"), which are tracked until they leave the stream or are acknowledged late. Owned by the stream's lane.
 *
 * <p>An entry is a small integer handle, valid until it is removed. All data is held in primitive arrays, with no object per message. Pending
 * entries form a list in the order of their first delivery, which is stream sequence order. In addition, each is in one of these places:
 *
 * <ul>
 *   <li>the <em>wait list</em> for its delivery count, ordered by delivery time: the head times out next;
 *   <li>the FIFO <em>queue</em> of messages to be redelivered;
 *   <li>no list: it is delayed until {@link #due}, {@linkplain #isDeferred deferred} or {@linkplain #isDead dead}.
 * </ul>
 *
 * <p>The youngest pending messages may be in {@link PendingRuns} instead, which follow all entries in sequence and in time. A method that needs
 * the entry of such a message first turns its run, and the earlier runs, into entries. That can reuse the handle of a removed entry.
 */
public final class PendingMessages {
    /** No entry. */
    public static final int NONE = -1;

    private static final int FIRST_CAPACITY = 16;
    private static final int QUEUE = 0;
    private static final int NOWHERE = -1;
    static final int DEFERRED = -2;
    static final int DEAD = -3;
    /** A table that has grown beyond this shrinks once it is empty. */
    private static final int KEPT_CAPACITY_MAX = 1 << 16;

    private static final long[] NO_LONGS = {};
    private static final int[] NO_INTS = {};

    private long[] sequences;
    private long[] consumerSequences;
    private long[] times;
    private long[] dues;
    private long[] messageTimes;
    private int[] deliveries;
    private int[] orderPrevious;
    private int[] orderNext;
    private int[] placePrevious;
    private int[] placeNext;
    private int[] places;

    /** By hash of the sequence: entry + 1, 0 for free. Twice as long as the arrays of the entries. */
    private int[] slots;

    final PendingRuns runs = new PendingRuns();

    private int limit;
    private int firstFree = NONE;
    private int size;
    private int pending;
    private int redelivered;
    private int queued;
    private int deferred;
    private int orderHead = NONE;
    private int orderTail = NONE;

    /** The head of the queue, then those of the wait lists by delivery count. */
    private int[] heads = {NONE, NONE};

    private int[] tails = {NONE, NONE};

    /** Creates an empty table. It allocates with its first entry: many consumers never have one. */
    public PendingMessages() {
        release();
    }

    private void release() {
        sequences = NO_LONGS;
        consumerSequences = NO_LONGS;
        times = NO_LONGS;
        dues = NO_LONGS;
        messageTimes = NO_LONGS;
        deliveries = NO_INTS;
        orderPrevious = NO_INTS;
        orderNext = NO_INTS;
        placePrevious = NO_INTS;
        placeNext = NO_INTS;
        places = NO_INTS;
        slots = NO_INTS;
    }

    /** The number of deferred messages. */
    public int deferredCount() {
        return deferred;
    }

    /** Whether it waits for its first delivery or is withheld, although the consumer has passed it. Its consumer sequence is a lower bound. */
    public boolean isDeferred(int entry) {
        return places[entry] == DEFERRED;
    }

    /** Whether it waits for its dead letter to be stored. */
    public boolean isDead(int entry) {
        return places[entry] == DEAD;
    }

    /** Whether it is pending, and neither deferred nor dead. */
    public boolean awaitsAck(int entry) {
        return isPending(entry) && places[entry] >= NOWHERE;
    }

    /** The number of pending messages, including deferred and dead ones. */
    public int pendingCount() {
        return pending + runs.messages();
    }

    /** The number of exhausted messages. */
    public int exhaustedCount() {
        return size - pending;
    }

    /** The number of messages that were delivered more than once, or are exhausted. */
    public int redeliveredCount() {
        return redelivered;
    }

    /** The number of messages in the queue. */
    public int queuedCount() {
        return queued;
    }

    /** The entry of a stream sequence, or {@link #NONE}. */
    public int find(long sequence) {
        for (int run = runs.find(sequence); run != PendingRuns.NONE; run--) {
            convertOldestRun();
        }
        if (size == 0) {
            return NONE;
        }
        // Most acks are for the oldest message, and a delivery looks up the newest.
        if (orderHead != NONE && sequences[orderHead] == sequence) {
            return orderHead;
        }
        if (orderTail != NONE && sequences[orderTail] == sequence) {
            return orderTail;
        }
        int mask = slots.length - 1;
        for (int slot = home(sequence); ; slot = (slot + 1) & mask) {
            int entry = slots[slot] - 1;
            if (entry < 0) {
                return NONE;
            }
            if (sequences[entry] == sequence) {
                return entry;
            }
        }
    }

    /** Whether any message is pending without an entry. */
    public boolean hasRuns() {
        return !runs.isEmpty();
    }

    /** Whether a message is pending without an entry. */
    public boolean isInRun(long sequence) {
        return runs.find(sequence) != PendingRuns.NONE;
    }

    /** Whether an entry is pending; an exhausted one is not. */
    public boolean isPending(int entry) {
        return consumerSequences[entry] != 0;
    }

    /** The stream sequence. */
    public long sequence(int entry) {
        return sequences[entry];
    }

    /** The consumer sequence of the first delivery, 0 if it is exhausted. */
    public long consumerSequence(int entry) {
        return consumerSequences[entry];
    }

    /** When it was delivered last or its consumer reported progress, in nanoseconds since the epoch. */
    public long time(int entry) {
        return times[entry];
    }

    /** When its redelivery is due, in nanoseconds since the epoch; 0 if its ack wait decides. */
    public long due(int entry) {
        return dues[entry];
    }

    /** The timestamp of the message; 0 if it is not noted, as after a recovery: it is no part of the persistent state. */
    public long messageTime(int entry) {
        return messageTimes[entry];
    }

    /** Notes the timestamp of the message. */
    public void messageTime(int entry, long timeNanos) {
        messageTimes[entry] = timeNanos;
    }

    /** The delivery count. */
    public int deliveries(int entry) {
        return deliveries[entry];
    }

    /** Whether it is in the queue. */
    public boolean isQueued(int entry) {
        return places[entry] == QUEUE;
    }

    /** Whether it is in no list: delayed until {@link #due}. */
    public boolean isDelayed(int entry) {
        return isPending(entry) && places[entry] == NOWHERE;
    }

    /** The pending message with the lowest stream sequence, or {@link #NONE}. */
    public int first() {
        if (orderHead == NONE) {
            convertOldestRun();
        }
        return orderHead;
    }

    /** The sequence of {@link #first}, or {@link Long#MAX_VALUE}. It needs no entry. */
    public long firstSequence() {
        if (orderHead != NONE) {
            return sequences[orderHead];
        }
        return runs.isEmpty() ? Long.MAX_VALUE : runs.first(0);
    }

    /** Its consumer sequence; a message must be pending. */
    long firstConsumerSequence() {
        return orderHead == NONE ? runs.consumerSequence(0, runs.first(0)) : consumerSequences[orderHead];
    }

    /** The pending message after another one, or {@link #NONE}. */
    public int next(int entry) {
        if (entry == orderTail) {
            convertOldestRun();
        }
        return orderNext[entry];
    }

    /** One more than the highest entry: for loops over all, together with {@link #isUsed}. */
    public int limit() {
        convertRuns();
        return limit;
    }

    /** Whether there is such an entry. */
    public boolean isUsed(int entry) {
        return deliveries[entry] > 0;
    }

    /** The next message to be redelivered, or {@link #NONE}. */
    public int queueHead() {
        return heads[QUEUE];
    }

    /** The number of wait lists. */
    public int waitLists() {
        return heads.length - 1;
    }

    /** The longest-waiting pending message with {@code list + 1} deliveries, or {@link #NONE}. */
    public int waitHead(int list) {
        if (list == 0 && heads[QUEUE + 1] == NONE) {
            convertOldestRun();
        }
        return heads[list + 1];
    }

    /** Sets the number of wait lists, one for each distinct ack wait; the last list holds all higher delivery counts. */
    public void waitLists(int count) {
        if (count == waitLists()) {
            return;
        }
        convertRuns();
        int[] waiting = new int[pending];
        int found = 0;
        for (int entry = orderHead; entry != NONE; entry = orderNext[entry]) {
            if (places[entry] > QUEUE) {
                waiting[found++] = entry;
            }
        }
        heads = Arrays.copyOf(heads, count + 1);
        tails = Arrays.copyOf(tails, count + 1);
        Arrays.fill(heads, QUEUE + 1, count + 1, NONE);
        Arrays.fill(tails, QUEUE + 1, count + 1, NONE);
        Arrays.stream(waiting, 0, found)
                .boxed()
                .sorted(Comparator.comparingLong(this::time))
                .forEach(entry -> place(entry, waitListOf(entry)));
    }

    /** Puts a pending message at the end of the queue, unless it is in the queue. */
    public void enqueue(int entry) {
        if (places[entry] != QUEUE) {
            displace(entry);
            place(entry, QUEUE);
        }
    }

    /** Takes a pending message out of its list; the caller puts it into the queue. */
    public void unlist(int entry) {
        displace(entry);
    }

    /** Gives each pending message an entry. */
    public void convertRuns() {
        while (!runs.isEmpty()) {
            convertOldestRun();
        }
    }

    private void convertOldestRun() {
        if (runs.isEmpty()) {
            return;
        }
        long first = runs.first(0);
        long last = runs.last(0);
        for (long sequence = first; sequence <= last; sequence++) {
            addEntry(sequence, runs.consumerSequence(0, sequence), runs.time(0), 1);
        }
        runs.remove(0, first, last);
    }

    // The following methods change the persistent state; only ConsumerState and its snapshots call them.

    /** Adds the first deliveries of consecutive messages. A lone one gets an entry, unless that would end the runs before it. */
    void addDelivered(long first, int count, long consumerSequence, long time) {
        if (count == 1 && runs.isEmpty()) {
            addEntry(first, consumerSequence, time, 1);
            return;
        }
        while (!runs.hasRoomFor(count)) {
            convertOldestRun();
        }
        runs.add(first, count, consumerSequence, time);
    }

    int add(long sequence, long consumerSequence, long time, int deliveryCount) {
        convertRuns();
        return addEntry(sequence, consumerSequence, time, deliveryCount);
    }

    private int addEntry(long sequence, long consumerSequence, long time, int deliveryCount) {
        if (size == sequences.length) {
            grow();
        }
        int entry = firstFree;
        if (entry == NONE) {
            entry = limit++;
        } else {
            firstFree = placeNext[entry];
        }
        sequences[entry] = sequence;
        consumerSequences[entry] = consumerSequence;
        times[entry] = time;
        dues[entry] = 0;
        messageTimes[entry] = 0;
        deliveries[entry] = deliveryCount;
        places[entry] = NOWHERE;
        insertSlot(entry);
        size++;
        redelivered += deliveryCount > 1 || consumerSequence == 0 ? 1 : 0;
        if (consumerSequence != 0) {
            pending++;
            linkOrder(entry);
            place(entry, waitListOf(entry));
        }
        return entry;
    }

    void redeliver(int entry, long time) {
        convertRuns(); // they are older, and the wait lists are ordered by time
        displace(entry);
        if (deliveries[entry]++ == 1) {
            redelivered++;
        }
        times[entry] = time;
        dues[entry] = 0;
        place(entry, waitListOf(entry));
    }

    void progress(int entry, long time) {
        convertRuns();
        times[entry] = time;
        // A message that is already due for redelivery remains so.
        if (places[entry] != QUEUE && (dues[entry] == 0 || dues[entry] > time)) {
            dues[entry] = 0;
            displace(entry);
            place(entry, waitListOf(entry));
        }
    }

    void hold(int entry, int deferredOrDead) {
        delay(entry, 0);
        places[entry] = deferredOrDead;
        deferred += deferredOrDead == DEFERRED ? 1 : 0;
    }

    void delay(int entry, long due) {
        displace(entry);
        dues[entry] = due;
    }

    /** Shifts all times by {@code movedNanos}, capped at {@code latest}; the order of the wait lists is preserved. */
    void clockSet(long movedNanos, long latest) {
        convertRuns();
        for (int entry = orderHead; entry != NONE; entry = orderNext[entry]) {
            long time = Math.min(times[entry] + movedNanos, latest);
            if (dues[entry] != 0) {
                dues[entry] += time - times[entry];
            }
            times[entry] = time;
        }
    }

    void exhaust(int entry) {
        displace(entry);
        unlinkOrder(entry);
        consumerSequences[entry] = 0;
        dues[entry] = 0;
        pending--;
        redelivered += deliveries[entry] > 1 ? 0 : 1;
    }

    void remove(int entry) {
        if (isPending(entry)) {
            displace(entry);
            unlinkOrder(entry);
            pending--;
        }
        redelivered -= deliveries[entry] > 1 || !isPending(entry) ? 1 : 0;
        removeSlot(entry);
        deliveries[entry] = 0;
        placeNext[entry] = firstFree;
        firstFree = entry;
        size--;
        if (size == 0) {
            clearEntries();
        }
    }

    void removeExhausted(long upToSequence) {
        for (int entry = limit - 1; entry >= 0 && exhaustedCount() > 0; entry--) {
            if (isUsed(entry) && !isPending(entry) && sequences[entry] <= upToSequence) {
                remove(entry);
            }
        }
    }

    void clear() {
        runs.clear();
        clearEntries();
    }

    private void clearEntries() {
        if (sequences.length > KEPT_CAPACITY_MAX) {
            release();
        } else if (size > 0) { // otherwise the removals have zeroed both
            Arrays.fill(slots, 0);
            Arrays.fill(deliveries, 0, limit, 0);
        }
        limit = 0;
        firstFree = NONE;
        size = 0;
        pending = 0;
        redelivered = 0;
        queued = 0;
        deferred = 0;
        orderHead = NONE;
        orderTail = NONE;
        Arrays.fill(heads, NONE);
        Arrays.fill(tails, NONE);
    }

    private int waitListOf(int entry) {
        return Math.min(deliveries[entry], heads.length - 1);
    }

    /** Only a redriven message is not the last one. It takes its successor's consumer sequence, so that these never fall. */
    private void linkOrder(int entry) {
        int before = orderTail;
        int successor = NONE;
        while (before != NONE && sequences[before] > sequences[entry]) {
            consumerSequences[entry] = consumerSequences[before];
            successor = before;
            before = orderPrevious[before];
        }
        join(before, entry);
        join(entry, successor);
    }

    private void unlinkOrder(int entry) {
        join(orderPrevious[entry], orderNext[entry]);
    }

    private void join(int before, int successor) {
        if (before == NONE) {
            orderHead = successor;
        } else {
            orderNext[before] = successor;
        }
        if (successor == NONE) {
            orderTail = before;
        } else {
            orderPrevious[successor] = before;
        }
    }

    private void place(int entry, int list) {
        int tail = tails[list];
        placePrevious[entry] = tail;
        placeNext[entry] = NONE;
        if (tail == NONE) {
            heads[list] = entry;
        } else {
            placeNext[tail] = entry;
        }
        tails[list] = entry;
        places[entry] = list;
        queued += list == QUEUE ? 1 : 0;
    }

    private void displace(int entry) {
        int list = places[entry];
        if (list <= NOWHERE) {
            deferred -= list == DEFERRED ? 1 : 0;
            places[entry] = NOWHERE;
            return;
        }
        int before = placePrevious[entry];
        int successor = placeNext[entry];
        if (before == NONE) {
            heads[list] = successor;
        } else {
            placeNext[before] = successor;
        }
        if (successor == NONE) {
            tails[list] = before;
        } else {
            placePrevious[successor] = before;
        }
        places[entry] = NOWHERE;
        queued -= list == QUEUE ? 1 : 0;
    }

    /** Four consecutive sequences get adjacent slots, because they mostly come and go together, and a large table is not in the CPU's cache. */
    private int home(long sequence) {
        long group = ((sequence >>> 2) * 0x9E3779B97F4A7C15L) >>> Long.numberOfLeadingZeros(slots.length - 1L);
        return (int) ((group & ~3) | (sequence & 3));
    }

    private void insertSlot(int entry) {
        int mask = slots.length - 1;
        int slot = home(sequences[entry]);
        while (slots[slot] != 0) {
            slot = (slot + 1) & mask;
        }
        slots[slot] = entry + 1;
    }

    private void removeSlot(int entry) {
        int mask = slots.length - 1;
        int hole = home(sequences[entry]);
        while (slots[hole] != entry + 1) {
            hole = (hole + 1) & mask;
        }
        // Shift later entries back, so that no probe stops at the hole.
        for (int slot = (hole + 1) & mask; slots[slot] != 0; slot = (slot + 1) & mask) {
            int home = home(sequences[slots[slot] - 1]);
            if (((slot - home) & mask) >= ((slot - hole) & mask)) {
                slots[hole] = slots[slot];
                hole = slot;
            }
        }
        slots[hole] = 0;
    }

    /** Whether it is empty, and has more than its first capacity. */
    public boolean canShrink() {
        return size == 0 && runs.isEmpty() && (sequences.length > FIRST_CAPACITY || runs.capacity() > 0);
    }

    /** Frees its arrays if it {@link #canShrink}. */
    public void shrink() {
        if (canShrink()) {
            release();
            runs.shrink();
        }
    }

    /** The number of entries for which it has allocated. */
    public int capacity() {
        return sequences.length;
    }

    /** The number of entries that its runs may come to need. */
    public int runCapacity() {
        return runs.capacity();
    }

    /** The number of further messages that its runs can have within that capacity. */
    public int roomInRuns() {
        return runs.capacity() - runs.messages();
    }

    /** Whether the next entry doubles the capacity. */
    public boolean isAtCapacity() {
        return size == sequences.length;
    }

    private void grow() {
        int capacity = Math.max(FIRST_CAPACITY, sequences.length * 2);
        sequences = Arrays.copyOf(sequences, capacity);
        consumerSequences = Arrays.copyOf(consumerSequences, capacity);
        times = Arrays.copyOf(times, capacity);
        dues = Arrays.copyOf(dues, capacity);
        messageTimes = Arrays.copyOf(messageTimes, capacity);
        deliveries = Arrays.copyOf(deliveries, capacity);
        orderPrevious = Arrays.copyOf(orderPrevious, capacity);
        orderNext = Arrays.copyOf(orderNext, capacity);
        placePrevious = Arrays.copyOf(placePrevious, capacity);
        placeNext = Arrays.copyOf(placeNext, capacity);
        places = Arrays.copyOf(places, capacity);
        slots = new int[capacity * 2];
        for (int entry = 0; entry < limit; entry++) {
            if (isUsed(entry)) {
                insertSlot(entry);
            }
        }
    }
}
