package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;
import org.jspecify.annotations.Nullable;

/**
 * The number of matching messages not yet delivered ({@code num_pending}). Maintained incrementally instead of being recounted for each
 * message. Owned by the lane.
 */
final class PendingCount {
    /** Above this many new messages it is faster to query the store. */
    private static final int ONE_BY_ONE_MAX = 1_024;

    private final ConsumerContext context;
    private final ReadableStore store;
    private long count;
    /** Messages up to this sequence are in the count. */
    private long countedTo;

    /** Whether a failed read has interrupted the last count. */
    private boolean isUnknown;

    private @Nullable HiddenCount hidden;

    PendingCount(ConsumerContext context) {
        this.context = context;
        this.store = context.store;
    }

    /** Recounts after the filter or the position has changed, or many messages were removed. */
    void recount() {
        hidden = HiddenCount.of(context);
        isUnknown = !store.attempt(this::countAll);
    }

    private void countAll() {
        Cursor cursor = context.cursor;
        long from = cursor.resume();
        countedTo = store.lastSequence();
        count = cursor.listed() + (from > countedTo ? 0 : store.countMatching(context.filter(), from));
    }

    /** The number of messages now. */
    long value() {
        if (isUnknown) {
            countAll();
            isUnknown = false;
        }
        long last = store.lastSequence();
        if (last > countedTo) {
            count += context.isIndexed ? 0 : matchesBetween(Math.max(countedTo + 1, context.cursor.resume()), last);
            countedTo = last;
        }
        return count;
    }

    /** Like {@link #value}, but returns the former number after a failed read. */
    long lastKnown() {
        store.attempt(this::value);
        return count;
    }

    /** The number that clients are told, which excludes the delayed messages that wait in a mirror. */
    long reported() {
        long all = value();
        return hidden == null || all == 0 ? all : Math.max(0, all - hidden.value());
    }

    /** @param to the last sequence */
    private long matchesBetween(long from, long to) {
        SubjectFilter filter = context.filter();
        if (from > to) {
            return 0;
        }
        if (filter.isAll() && store.firstSequence() <= from && store.deletedCount() == 0) {
            return to - from + 1;
        }
        if (to - from > ONE_BY_ONE_MAX) {
            return store.countMatching(filter, from);
        }
        long matches = 0;
        for (long next = store.nextMatching(filter, from); next > 0 && next <= to; ) {
            matches++;
            next = store.nextMatching(filter, next + 1);
        }
        return matches;
    }

    /** Counts a new message of an indexed consumer. */
    void stored(long sequence) {
        countedTo = sequence;
        if (context.cursor.isAhead(sequence)) {
            count++;
        }
    }

    /** A message was delivered for the first time. */
    void delivered() {
        delivered(1);
    }

    void delivered(int messages) {
        count = Math.max(0, count - messages);
    }

    /** Accounts for a matching message that is being removed from the stream, or has been. */
    void removed(long sequence, byte[] subject, int offset, int length) {
        if (hidden != null && DelayedSubjects.contain(subject, offset, length)) {
            hidden.removed(sequence);
        }
        if (sequence <= countedTo && context.cursor.isAhead(sequence) && count > 0) {
            count--;
        }
    }
}
