package dev.natsbroker.broker.jetstream.store;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queries of a {@link StreamStore}. Called on the stream's lane.
 *
 * <ul>
 *   <li>Sequences increase by one; {@link #lastSequence} never decreases. {@link #firstSequence} is that of the oldest message; in an empty
 *       store it is one more than the last (0 for both when nothing was ever stored and no first sequence was given).
 *   <li>{@link #bytes} counts each message by {@link #sizeOf} (file = subject + payload + 30, and headers + 4 if there are any; memory =
 *       subject + headers + payload + 16).
 *   <li>A read of a damaged message reports it (see {@link #damage}) and treats it as deleted. A replica throws instead, and its stream is
 *       stopped: so a stream reads before it changes anything, never in between.
 *   <li>Any query throws {@link MissingMessageException} if the disk fails a read. The store then fails too, and is recovered with its stream,
 *       because the caller may be in the middle of a change. A caller that is not says so by {@link #repeatableReads}.
 * </ul>
 *
 * <p>A read by sequence, and the last message or the count of a subject, take constant time. {@link #nextMatching} with a literal filter must
 * not examine each message in between.
 */
public interface ReadableStore {
    /** The number of messages. */
    long messages();

    /** The accounted size of all messages. */
    long bytes();

    /** The oldest message's sequence, or last + 1 if there is none. */
    long firstSequence();

    /** The highest sequence that was ever assigned. */
    long lastSequence();

    /** The time of the oldest message, 0 if there is none or it cannot be read. */
    long firstTimeNanos();

    /** The time of the last stored or skipped message, 0 if there never was one; removals do not change it. */
    long lastTimeNanos();

    /** The number of subjects with at least one message. */
    long subjectCount();

    /** The accounted size of a message. */
    long sizeOf(int subjectLength, int headersLength, int payloadLength);

    /**
     * Sets whether the caller can repeat or refuse its work after a failed read, so that the store need not fail. A replica fails anyway, and leaves
     * the work to another one.
     *
     * @return the previous setting, which the caller restores
     */
    default boolean repeatableReads(boolean areRepeatable) {
        return false;
    }

    /** Evaluates a query with {@link #repeatableReads}; the exception of a failed read is the caller's answer. */
    default <T> T query(Supplier<T> query) {
        boolean outer = repeatableReads(true);
        try {
            return query.get();
        } finally {
            repeatableReads(outer);
        }
    }

    /** Runs work with {@link #repeatableReads}; false if a read has failed, so that the caller has to repeat it later. */
    default boolean attempt(Runnable work) {
        boolean outer = repeatableReads(true);
        try {
            work.run();
            return true;
        } catch (MissingMessageException e) {
            return false;
        } finally {
            repeatableReads(outer);
        }
    }

    /** Whether a message exists, as far as is known without reading it. */
    boolean has(long sequence);

    /** Whether reading on from {@code sequence} takes many reads that the page cache may not serve. */
    default boolean isColdFrom(long sequence) {
        return false;
    }

    /** Reads a message; returns whether it exists. */
    boolean read(long sequence, StoredMessage into);

    /**
     * Like {@link #read}, but only for an intact, uncompressed message that is in memory, as those are that follow the last one read. It changes
     * nothing, and cannot fail.
     */
    boolean readBuffered(long sequence, StoredMessage into);

    /**
     * Like {@link #read}, for a caller that needs only the sequence and subject, which are known even if the message is damaged. The view is
     * valid until the store changes.
     */
    default boolean readSubject(long sequence, StoredMessage into) {
        return read(sequence, into);
    }

    /** The first sequence at or after {@code fromSequence} whose message matches {@code filter}, or 0 if there is none. */
    long nextMatching(SubjectFilter filter, long fromSequence);

    /** The last sequence at or before {@code upToSequence} whose message matches, or 0. */
    long lastMatching(SubjectFilter filter, long upToSequence);

    /** How many messages match at or after {@code fromSequence}. */
    long countMatching(SubjectFilter filter, long fromSequence);

    /** The sequence of the oldest message of a literal subject, or 0. */
    long firstOf(byte[] subject, int offset, int length);

    /** The sequence of the last message of a literal subject, or 0. */
    long lastOf(byte[] subject, int offset, int length);

    /** The last message of a literal subject if that is lost, and was neither replaced nor removed since; otherwise 0. */
    default long lostLastOf(byte[] subject, int offset, int length) {
        return 0;
    }

    /** The highest {@link #lostLastOf} of the matching subjects that is not above {@code upToSequence}, or 0. */
    default long lostLastMatching(SubjectFilter filter, long upToSequence) {
        return 0;
    }

    /** The lowest {@link #lostLastOf} of any subject at or after {@code fromSequence}, or 0. */
    default long nextLostLast(long fromSequence) {
        return 0;
    }

    /** Whether a sequence is the {@link #lostLastOf} of a subject. */
    default boolean isLostLast(long sequence) {
        return sequence > 0 && nextLostLast(sequence) == sequence;
    }

    /**
     * Reads the last message of a literal subject; returns whether it has one.
     *
     * @throws MissingMessageException also if that message is lost: an older one is not the subject's value
     */
    default boolean readLast(byte[] subject, int offset, int length, StoredMessage into) {
        long last = lastOf(subject, offset, length);
        boolean isRead = read(last, into);
        long lost = !isRead && has(last) ? last : lostLastOf(subject, offset, length);
        if (lost > 0) {
            throw MissingMessageException.damaged(lost);
        }
        return isRead;
    }

    /** How many messages a literal subject has. */
    long countOf(byte[] subject, int offset, int length);

    /** Visits each subject that matches, in no particular order. */
    void subjects(SubjectFilter filter, SubjectTotals totals);

    /** Begins an incremental listing of the subjects that match. */
    SubjectListing listSubjects(SubjectFilter filter);

    /** Whether a subject may have more than {@code messages} messages; false spares the caller a listing of all subjects. */
    default boolean maySubjectExceed(long messages) {
        return true;
    }

    /**
     * Prepares queries with a filter: scans the subjects, which is slow if there are many.
     *
     * @param filter the same object as in the queries
     * @return the unused budget, as in {@link IncrementalTask#step}
     */
    int prepare(SubjectFilter filter, int work);

    /** The first sequence whose message was stored at or after {@code timeNanos}; last + 1 if there is none. */
    long firstAtOrAfter(long timeNanos);

    /** Visits the deleted sequences between first and last, in ascending order, as ranges (inclusive). */
    default void deleted(RangeVisitor visitor) {
        deleted(0, Integer.MAX_VALUE, visitor);
    }

    /**
     * Visits some of the deleted ranges, for incremental listings; the store may change between calls.
     *
     * @param from 0 at first, then the result of the previous call
     * @param work about how many ranges are visited, at least 1
     * @return where to continue, 0 at the end
     */
    long deleted(long from, int work, RangeVisitor visitor);

    /** How many sequences between first and last are deleted. */
    default long deletedCount() {
        return messages() == 0 ? 0 : lastSequence() - firstSequence() + 1 - messages();
    }

    /** The damage that was detected, or null if there is none. */
    @Nullable
    StoreDamage damage();

    /** Whether the store currently rejects writes because the disk is full. */
    boolean isFull();

    /** Why the store rejects writes; null if it does not, if that is unknown, or if the device is simply full. */
    default @Nullable Throwable writeError() {
        return null;
    }
}
