package dev.natsbroker.broker.link;

import dev.natsbroker.broker.protocol.CloseReason;

/** The connection that a link belongs to: that of a client, or of another server. Called on the link's event loop. */
@FunctionalInterface
interface LinkOwner {
    /**
     * The peer is a slow consumer, and the connection has to close.
     *
     * @param detail the limit that was exceeded, for the log
     */
    void slowConsumer(CloseReason reason, String detail);
}
