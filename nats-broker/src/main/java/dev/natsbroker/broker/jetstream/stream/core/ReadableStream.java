package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import java.util.function.Consumer;

/** A stream as direct gets see it: one that runs, or a replica. Called on the lane. */
public interface ReadableStream {

    /** The configuration in force. */
    StreamConfig config();

    /** What the streams of the lane share. */
    StreamServices services();

    /** The account around the stream. */
    StreamHost host();

    /** The messages. */
    StreamStore store();

    /** Whether the stream is in use. */
    boolean isActive();

    /** Up to where messages are durable and may be delivered. */
    long committed();

    /** Whether everything that was done with the stream is durable. */
    boolean isCommitted();

    /** Whether message {@code sequence}, which was found, may be shown: no crash can undo what that tells. */
    boolean isCommitted(long sequence);

    /** Runs {@code answer} once everything that was done so far is durable, or else {@code onFailure}. */
    void whenDurable(Runnable answer, Consumer<ApiError> onFailure);
}
