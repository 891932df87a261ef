package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.ApiError;
import java.util.List;
import java.util.function.Consumer;

/** A stream as its parts see it. Called on the lane. */
public interface StreamContext extends ReadableStream {

    /** The way of messages into the stream. */
    Intake ingest();

    /** Answers publishers once messages are durable. */
    StreamCommit commit();

    /** When messages were stored. */
    MessageTimes times();

    /** The message ids of the duplicate window. */
    MessageIds ids();

    /** What the stream takes of the account's limits. */
    UsageReport usage();

    /** Purges, which may take several steps. */
    StreamPurges purges();

    /** The scheduled messages. */
    MessageSchedules schedules();

    /** The consumers. */
    List<StreamListener> listeners();

    @Override
    default boolean isCommitted() {
        return commit().isCommitted();
    }

    @Override
    default boolean isCommitted(long sequence) {
        return commit().isCommitted(sequence);
    }

    @Override
    default void whenDurable(Runnable answer, Consumer<ApiError> onFailure) {
        commit().whenDurable(answer, onFailure);
    }

    /** Whether a consumer needs messages on the subject: if not, a stream with interest retention does not store them. */
    boolean isWanted(byte[] subject, int offset, int length);

    /** Whether the stream has ended. */
    boolean isClosed();

    /** What is answered when the store has failed. */
    ApiError storeFailure();

    /** What it costs to remove a message, in the units of long work. */
    int removalCost();

    /** Messages up to {@code sequence} are durable. */
    void settled(long sequence);

    /** The mirror has nearly come to the end of its origin, and may answer for it. */
    void mirrorCaughtUp();
}
