package dev.natsbroker.broker.link;

import dev.natsbroker.broker.protocol.CloseReason;

/** The client or server connection that owns a link. Called on the link's event loop. */
interface LinkOwner {
    /**
     * The peer is a slow consumer, and the connection has to close.
     *
     * @param detail the limit that was exceeded, for the log
     */
    void slowConsumer(CloseReason reason, String detail);

    /** See {@link dev.natsbroker.broker.runtime.ServerLog#caught}. Any thread. */
    void caught(Throwable failure);

    /** Writes an info line about the connection. */
    void logInfo(String text);

    /** Writes a warning about the connection. */
    void logWarning(String text);
}
