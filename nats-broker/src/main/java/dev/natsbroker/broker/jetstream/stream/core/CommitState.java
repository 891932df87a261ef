package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import java.util.function.Consumer;

/** Determines which contents of a store a direct get may return, on a leader or on a follower. Called on the lane. */
public interface CommitState {
    /** Whether the stream or replica serves reads at all. */
    boolean isActive();

    /** The last sequence that is durable. */
    long committed();

    /** Whether every change of the stream is durable. */
    boolean isCommitted();

    /** Whether a read may return message {@code sequence}: a crash can undo neither it nor the removal of another message. */
    boolean isCommitted(long sequence);

    /** Throws a {@link MissingMessageException} if this server may not return {@code message}, and another one has to respond. */
    default void requireServable(StoredMessage message) {}

    /** Runs {@code answer} once every change so far is durable, or {@code onFailure} if that will not happen. */
    void whenDurable(Runnable answer, Consumer<ApiError> onFailure);
}
