package dev.natsbroker.broker.jetstream.store;

/**
 * The message ids of a stream's duplicate window, which outlive their messages: a queue of entries in the order of their sequences, evicted at the
 * head, that can be searched by id. Owned by the stream's lane.
 */
public interface MessageIdTable {

    /** Visits entries. */
    @FunctionalInterface
    interface Visitor {
        /** The id is {@code length} bytes of {@code ids} at {@code offset}. */
        void entry(long sequence, long dateNanos, byte[] ids, int offset, int length);
    }

    /** How many ids are remembered. */
    long size();

    /** The sequence of the oldest entry; only if there is one. */
    long firstSequence();

    /** The date of the oldest entry; only if there is one. */
    long firstDateNanos();

    /** The sequence of the newest entry, 0 if there is none. */
    long lastSequence();

    /** The sequence stored with this id, 0 if there is none. */
    long find(byte[] id, int offset, int length);

    /** Adds an id. An id that is already present gets a new entry. */
    void put(byte[] id, int offset, int length, long sequence, long dateNanos);

    /** Removes the oldest entry. */
    void removeFirst();

    /** Removes all entries. */
    void forgetAll();

    /**
     * Visits up to {@code most} entries from a sequence on, oldest first.
     *
     * @return the sequence of the first entry that was not visited, 0 if there is none
     */
    long forEach(long fromSequence, int most, Visitor visitor);
}
