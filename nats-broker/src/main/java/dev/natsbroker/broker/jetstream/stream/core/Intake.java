package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.StagedMessage;
import java.util.List;
import java.util.function.Function;

/** Writes messages into a stream for batches, mirrors and sources. Called on the lane. */
public interface Intake {
    /** Applies the stream's subject transform. */
    void transform(IncomingMessage message);

    /**
     * Checks a message, stores it and responds to its publisher.
     *
     * @return its sequence, or 0 if it was rejected or is a {@linkplain IncomingMessage#duplicateOf duplicate}
     */
    long publish(IncomingMessage message);

    /** Why {@link #publish} has last rejected a message. */
    ApiError rejection();

    /**
     * Appends a checked message and applies its side effects.
     *
     * @return the sequence, or 0 if the message was rejected
     */
    long store(IncomingMessage message);

    /**
     * Appends a checked message to the store and changes nothing else, so that removing it undoes the call. With interest retention, a message
     * without interest only takes a sequence.
     *
     * @return the sequence, or 0 if the disk is full; the publisher has then received the error
     */
    long append(IncomingMessage message);

    /**
     * Applies the irreversible side effects of an appended batch: republishing, ids, roll-ups, schedules, TTLs and, to the batch as a whole,
     * the limits.
     *
     * @param view shows a message as it was stored, until its next call
     */
    void applyEffects(List<StagedMessage> batch, Function<StagedMessage, IncomingMessage> view);

    /**
     * Acknowledges a message once it is durable and its roll-up is complete.
     *
     * @param furtherFields JSON after the sequence, e.g. {@code ,"batch":"b","count":3}
     */
    void acknowledge(long sequence, String furtherFields, IncomingMessage message);

    /** Stores a message of the mirrored stream with its original sequence and time, without checks. */
    void mirror(long sequence, long timeNanos, IncomingMessage message);
}
