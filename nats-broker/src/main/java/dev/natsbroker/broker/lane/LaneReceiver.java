package dev.natsbroker.broker.lane;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.StreamOutcome;
import org.jspecify.annotations.Nullable;

/** Takes messages on a lane: a stream, the acknowledgements of a consumer, an API. */
public interface LaneReceiver {
    /** Takes {@code message}, a view that is valid during the call. Called on the lane. */
    void receive(Message message);

    /**
     * Is notified of a message that came while too much was waiting for the lane: its headers and payload are gone. Called on the lane.
     */
    default void refused(Message message) {}

    /** What it would do with {@code message} now, if it is a stream; changes nothing. Called on the lane, for traces. */
    default @Nullable StreamOutcome foresee(Message message) {
        return null;
    }
}
