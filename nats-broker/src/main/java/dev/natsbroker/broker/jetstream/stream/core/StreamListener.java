package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import org.jspecify.annotations.Nullable;

/** A stream's view of a consumer. Called on the lane. */
public interface StreamListener {
    /** The filter of the only messages that it is notified of, or null for all. Read when the listener is added. */
    default @Nullable SubjectFilter indexedFilter() {
        return null;
    }

    /** A message that matches the {@link #indexedFilter} was appended. It may not be durable yet. */
    default void stored(long sequence) {}

    /** Messages up to {@code sequence} may be delivered: they are durable. Called once for many messages. */
    void committed(long sequence);

    /**
     * A message of {@code bytes} was removed from the stream. The subject's bytes are valid during the call only.
     *
     * @param cause null if no consumer is due the message, or if it is damaged
     */
    void removed(
            long sequence, byte[] subject, int subjectOffset, int subjectLength, long bytes, @Nullable MissCause cause);

    /** A purge of any kind begins. Called only without an {@link #indexedFilter}, for a last look at the messages that were stored. */
    default void purgeBegins() {}

    /** A client is about to purge all messages that match {@code filter} below a sequence. Not called for a rollup, or a purge that keeps some. */
    default void beforePurge(byte[] filter, long belowSequence) {}

    /** Messages that match {@code filter} between the two sequences (inclusive) were purged; the stream starts at {@code first} now. */
    void purged(byte[] filter, long fromSequence, long toSequence, long first, MissCause cause);

    /**
     * Instead of {@link #purged}, for a purge of one subject whose few messages are known, so that nothing else has to be looked at.
     *
     * @param sequences those that were removed, in ascending order; at least one
     */
    default void purgedFew(byte[] subject, long[] sequences, long first, MissCause cause) {
        purged(subject, sequences[0], sequences[sequences.length - 1], first, cause);
    }

    /** Whether the consumer's filter matches this subject. For interest retention. */
    boolean isInterestedIn(byte[] subject, int offset, int length);

    /** Whether the consumer still needs message {@code sequence}, which matches its filter: it is not acknowledged yet. */
    boolean needs(long sequence);

    /** The stream's configuration has changed. */
    void streamUpdated();

    /** The wall clock was stepped. */
    default void clockSet() {}

    /** The stream is deleted, or the server stops ({@code deleted} false): waiting requests are notified. */
    void streamClosed(boolean deleted);

    /** The highest sequence that it has delivered or skipped. */
    default long delivered() {
        return 0;
    }
}
