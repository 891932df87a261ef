package dev.natsbroker.broker.jetstream.consumer;

/** The timestamps of the messages that a consumer has delivered last. A sequence has one slot, which a later one takes over. Owned by the lane. */
final class RecentDeliveries {
    private static final int SLOTS_MIN = 16;
    private static final int SLOTS_USUAL = 1_024;
    private static final int SLOTS_MAX = 1 << 16;
    private static final long[] NONE = {0};

    private long[] sequences = NONE;
    private long[] times = NONE;
    private int room;
    private int wanted = SLOTS_USUAL;

    /** Lets it grow for so many pending messages, because those in runs have no other note. */
    void expect(int pending) {
        wanted = Math.max(wanted, Math.min(pending, SLOTS_MAX));
    }

    /** Forgets all deliveries if it has grown beyond its usual size. */
    void shrink() {
        wanted = SLOTS_USUAL;
        if (sequences.length > SLOTS_USUAL) {
            sequences = NONE;
            times = NONE;
            room = 0;
        }
    }

    void add(long sequence, long timeNanos) {
        if (room == 0 && sequences.length < wanted) {
            grow();
        }
        room = Math.max(0, room - 1);
        put(sequence, timeNanos);
    }

    /** Only a consumer with many deliveries gets many slots: a stream may have a great number of idle ones. */
    private void grow() {
        long[] oldSequences = sequences;
        long[] oldTimes = times;
        sequences = new long[Math.max(SLOTS_MIN, 2 * oldSequences.length)];
        times = new long[sequences.length];
        room = sequences.length / 2;
        for (int slot = 0; slot < oldSequences.length; slot++) {
            if (oldSequences[slot] != 0) {
                put(oldSequences[slot], oldTimes[slot]);
            }
        }
    }

    private void put(long sequence, long timeNanos) {
        sequences[slotOf(sequence)] = sequence;
        times[slotOf(sequence)] = timeNanos;
    }

    /** The sequence that has the slot of {@code sequence}; 0 if none has. */
    long sequenceAt(long sequence) {
        return sequences[slotOf(sequence)];
    }

    /** The timestamp of that message. */
    long timeAt(long sequence) {
        return times[slotOf(sequence)];
    }

    private int slotOf(long sequence) {
        return (int) sequence & (sequences.length - 1);
    }
}
