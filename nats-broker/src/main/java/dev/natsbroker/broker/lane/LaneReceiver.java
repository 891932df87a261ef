package dev.natsbroker.broker.lane;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.StreamOutcome;
import dev.natsbroker.broker.message.SuccessorMarks;
import org.jspecify.annotations.Nullable;

/** Receives messages on a lane: a stream, a consumer's ack handler, or an API. */
public interface LaneReceiver {
    /** Applies a rate limit before {@code message} is queued; false rejects it. Called on the publisher's thread. */
    default boolean admit(Message message) {
        return true;
    }

    /** Receives {@code message}, a view that is valid during the call. Called on the lane. */
    void receive(Message message);

    /** The receiver of a message that has {@code marks}. Called on the publisher's thread. */
    default LaneReceiver forMarked(SuccessorMarks marks) {
        return this;
    }

    /**
     * Handles a message that was rejected by {@link #admit} or a full backlog; its headers and payload are dropped. Called on the lane.
     *
     * @return whether it has counted the refusal, which the intake does otherwise
     */
    default boolean refused(Message message) {
        return false;
    }

    /** Predicts what a stream would do with {@code message} now, without side effects. Called on the lane, for message tracing. */
    default @Nullable StreamOutcome foresee(Message message) {
        return null;
    }
}
