package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * The position of a consumer's next undelivered message. With deliver policy last_per_subject, a list of sequences is delivered first. Owned
 * by the lane.
 */
final class Cursor {
    private static final long[] NO_LIST = {};

    private final ConsumerContext context;
    private final ReadableStore store;
    private long position = 1;
    private long[] list = NO_LIST;
    private int listAt;
    /** Whether nothing matches from the position on. Only an indexed consumer can know: it is told when that ends. */
    private boolean isDrained;

    Cursor(ConsumerContext context) {
        this.context = context;
        this.store = context.store;
    }

    /** Nothing before this sequence is delivered for the first time. */
    long position() {
        return position;
    }

    /** Whether the next messages may have to come from the disk. */
    boolean isCold() {
        return !isDrained && store.isColdFrom(position);
    }

    /** Continues at {@code sequence}, discarding any list. */
    void moveTo(long sequence) {
        isDrained = false;
        position = sequence;
        list = NO_LIST;
        listAt = 0;
    }

    /** Delivers the ascending sequences of {@code wanted}, then continues at {@code then}. */
    void moveTo(long[] wanted, long then) {
        isDrained = false;
        list = wanted;
        listAt = 0;
        position = wanted.length > 0 ? wanted[0] : then;
        resume = then;
    }

    private long resume;

    boolean hasList() {
        return listAt < list.length;
    }

    /** The number of messages of the list that were not delivered yet. */
    int listed() {
        return list.length - listAt;
    }

    /** The sequences of the list that were not delivered yet. */
    LongStream listedSequences() {
        return Arrays.stream(list, listAt, list.length);
    }

    /** Passes all messages between the list and {@code sequence}. */
    void resumeAt(long sequence) {
        if (hasList()) {
            resume = sequence;
        } else {
            position = sequence;
        }
    }

    /** The sequence at which delivery continues after the list. */
    long resume() {
        return hasList() ? resume : position;
    }

    /** Whether {@code sequence}, which the filter matches, is still to be delivered for the first time. */
    boolean isAhead(long sequence) {
        if (!hasList()) {
            return sequence >= position;
        }
        return sequence >= resume || Arrays.binarySearch(list, listAt, list.length, sequence) >= 0;
    }

    /**
     * Reads the next message without advancing.
     *
     * @param upTo the highest sequence to consider
     * @return its sequence, or 0 if there is none
     */
    long peek(long upTo, StoredMessage into) {
        while (hasList()) {
            long listed = list[listAt];
            if (listed > upTo) {
                return 0;
            }
            position = listed;
            if (store.read(listed, into)) {
                return listed;
            }
            pass(listed);
        }
        skipUnmatched();
        long next = search(upTo, into);
        isDrained = context.isIndexed && position > store.lastSequence();
        return next;
    }

    /** Passes the messages of other subjects that were stored since the consumer has run out of its own. */
    void skipUnmatched() {
        if (isDrained) {
            position = Math.max(position, store.lastSequence() + 1);
        }
    }

    /** A matching message was appended: a drained consumer need not search for it. */
    void stored(long sequence) {
        if (isDrained) {
            isDrained = false;
            position = Math.max(position, sequence);
        }
    }

    /** The filter has changed, so that other messages may match. */
    void filterChanged() {
        isDrained = false;
    }

    private long search(long upTo, StoredMessage into) {
        SubjectFilter filter = context.filter();
        while (position <= upTo) {
            if (filter.isAll() && store.read(position, into)) {
                return position;
            }
            long next = store.nextMatching(filter, position);
            if (next == 0) {
                position = Math.max(position, store.lastSequence() + 1);
                return 0;
            }
            position = next;
            if (next > upTo) {
                return 0;
            }
            if (store.read(next, into)) {
                return next;
            }
            position = next + 1;
        }
        return 0;
    }

    /** Advances past {@code sequence}. */
    void pass(long sequence) {
        if (hasList()) {
            passListed(1);
        } else {
            position = sequence + 1;
        }
    }

    private void passListed(int count) {
        listAt += count;
        position = hasList() ? list[listAt] : resume;
        if (!hasList()) {
            list = NO_LIST;
            listAt = 0;
        }
    }

    /** Drops a listed message that was removed from the stream. */
    void forget(long sequence) {
        int at = hasList() ? Arrays.binarySearch(list, listAt, list.length, sequence) : -1;
        if (at >= 0) {
            System.arraycopy(list, listAt, list, listAt + 1, at - listAt);
            pass(sequence);
        }
    }

    /** Drops the listed messages between two sequences (inclusive) that a purge has removed. */
    void forgetPurged(long from, long to) {
        int start = indexAtOrAfter(from);
        int kept = indexAtOrAfter(to + 1);
        for (int at = kept - 1; at >= start; at--) {
            if (store.has(list[at])) {
                list[--kept] = list[at];
            }
        }
        int dropped = kept - start;
        if (dropped > 0) {
            System.arraycopy(list, listAt, list, listAt + dropped, start - listAt);
            passListed(dropped);
        }
    }

    private int indexAtOrAfter(long sequence) {
        int at = Arrays.binarySearch(list, listAt, list.length, sequence);
        return at < 0 ? -at - 1 : at;
    }

    /** Skips to {@code first}, the new first sequence of the stream. */
    void raise(long first) {
        while (hasList() && list[listAt] < first) {
            pass(list[listAt]);
        }
        if (!hasList() && position < first) {
            position = first;
        }
    }
}
