package dev.natsbroker.broker.message;

/** A source of messages that can wait until a link to another server has room. Called on the thread that publishes them. */
public interface PausableSender {
    /** The full {@code link} has accepted the current message, and the next ones should wait. */
    void waitFor(LinkBacklog link);
}
