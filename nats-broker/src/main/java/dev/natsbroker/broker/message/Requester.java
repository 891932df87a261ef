package dev.natsbroker.broker.message;

/** The client in another account that a pull request's reply subject stands for. Owned by the thread of the publisher that has found it. */
public interface Requester {
    /** Whether its subscription was there, and is gone. */
    boolean hasLeft();

    /** Whether its subscription was seen, at first or by {@link #hasLeft}. That of another server's client can arrive after the request, or never. */
    boolean isSeen();

    /** The header block that names it, for a request that is passed on. */
    byte[] headers();
}
