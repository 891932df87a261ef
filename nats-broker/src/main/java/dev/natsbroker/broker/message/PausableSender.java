package dev.natsbroker.broker.message;

/** A source of messages that can wait until a link to another server has room. Called on the thread that publishes them. */
public interface PausableSender {
    /** False if its messages are to be dropped instead, as {@code no_fast_producer_stall} demands. */
    default boolean acceptsStalls() {
        return true;
    }

    /** True for a route or gateway, whose pause delays the clients of all its accounts. */
    default boolean isShared() {
        return false;
    }

    /** The full {@code link} has accepted the current message, and the next ones should wait. */
    void waitFor(LinkBacklog link);
}
