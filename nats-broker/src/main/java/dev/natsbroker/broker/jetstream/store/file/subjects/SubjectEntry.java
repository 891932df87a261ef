package dev.natsbroker.broker.jetstream.store.file.subjects;

import dev.natsbroker.broker.jetstream.store.file.lsm.MapValue;
import java.util.Arrays;

/**
 * The messages of one subject: their number, a lower bound of the first sequence, and a list of the latest sequences. The list has at least the
 * last one. Older messages are <em>unlisted</em>, and have to be searched in the segments. A reused view, owned by the stream's lane.
 */
public final class SubjectEntry {

    /** Visits subjects; the arguments are valid during the call only. */
    @FunctionalInterface
    public interface Visitor {
        void subject(byte[] subject, int offset, int length, SubjectEntry entry);
    }

    /** The longest history of a key-value bucket, and the message that exceeds it. */
    static final int LISTED_MAX = 65;

    private long[] listed = new long[1];
    private int size;
    private long count;
    private long first;

    /** The count when the entry was read. */
    private long storedCount;

    public long count() {
        return count;
    }

    /** No message precedes this sequence. It is exact unless the subject {@link #hasUnlisted}. */
    public long first() {
        return first;
    }

    public long last() {
        return size == 0 ? 0 : listed[size - 1];
    }

    public boolean hasUnlisted() {
        return size < count;
    }

    public int listedCount() {
        return size;
    }

    /** One of the listed sequences, which are ascending. */
    public long listed(int index) {
        return listed[index];
    }

    long storedCount() {
        return storedCount;
    }

    boolean readAbsent() {
        read(0, 0, 0);
        size = 0;
        return false;
    }

    SubjectEntry read(long messages, long firstBound, long last) {
        storedCount = messages;
        count = messages;
        first = messages == 1 ? last : firstBound;
        listed[0] = last;
        size = 1;
        return this;
    }

    /** Decodes {@code last [| unlisted messages | distance to the first | distances between the listed, descending]}. */
    SubjectEntry read(MapValue value) {
        if (value.size() == 1) {
            return read(1, 0, value.get(0));
        }
        size = value.size() - 2;
        ensure(size);
        listed[size - 1] = value.get(0);
        for (int i = size - 2; i >= 0; i--) {
            listed[i] = listed[i + 1] - value.get(size + 1 - i);
        }
        count = size + value.get(1);
        storedCount = count;
        first = listed[0] - value.get(2);
        return this;
    }

    MapValue writeTo(MapValue value) {
        value.clear();
        if (count > 0) {
            value.add(last());
        }
        if (count > 1) {
            value.add(count - size).add(listed[0] - first);
            for (int i = size - 2; i >= 0; i--) {
                value.add(listed[i + 1] - listed[i]);
            }
        }
        return value;
    }

    /** Adds a message, usually the new last one. */
    void add(long sequence) {
        boolean isListed = !hasUnlisted() || sequence > listed[0];
        first = count++ == 0 ? sequence : Math.min(first, sequence);
        if (isListed) {
            list(sequence);
        }
    }

    /** Adds a sequence to the list, from which the oldest may drop out. */
    void list(long sequence) {
        ensure(size + 1);
        int at = size++;
        for (; at > 0 && listed[at - 1] > sequence; at--) {
            listed[at] = listed[at - 1];
        }
        listed[at] = sequence;
        if (size > LISTED_MAX) {
            System.arraycopy(listed, 1, listed, 0, --size);
        }
        if (size == count) {
            first = listed[0];
        }
    }

    /** Removes a message. If that empties the list of a subject with other messages, the caller has to {@link #list} the last of them. */
    void remove(long sequence) {
        int at = Arrays.binarySearch(listed, 0, size, sequence);
        if (at >= 0) {
            System.arraycopy(listed, at + 1, listed, at, --size - at);
        }
        count--;
        if (!hasUnlisted()) {
            first = listed[0];
        } else if (first == sequence) {
            first++;
        }
    }

    void raiseFirst(long sequence) {
        first = sequence;
    }

    private void ensure(int capacity) {
        if (listed.length < capacity) {
            listed = Arrays.copyOf(listed, 2 * capacity);
        }
    }
}
