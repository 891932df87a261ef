package dev.natsbroker.broker.link;

import dev.natsbroker.broker.protocol.CloseReason;

/** The client or server connection that owns a link. Called on the link's event loop. */
@FunctionalInterface
interface LinkOwner {
    /**
     * The peer is a slow consumer, and the connection has to close.
     *
     * @param detail the limit that was exceeded, for the log
     */
    void slowConsumer(CloseReason reason, String detail);
}
