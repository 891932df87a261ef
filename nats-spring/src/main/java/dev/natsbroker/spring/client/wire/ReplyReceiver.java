package dev.natsbroker.spring.client.wire;

import io.nats.client.Message;
import org.jspecify.annotations.Nullable;

/** Has a subscription whose marked messages the {@link InboundFilter} keeps from jnats. Called by the reader thread, so it must not block. */
public interface ReplyReceiver {
    /** Ends the receiver's reply subjects, and none of jnats, which has the same subscription. */
    char MARK = '-';

    /** The id of the subscription; null while it is not known. */
    byte @Nullable [] sid();

    /**
     * Takes a message that has only a subject, a payload, and headers or a status. Its headers may be read-only, and shared with others.
     *
     * @param size its bytes on the wire, which jnats has not counted
     */
    void receive(Message reply, long size);
}
