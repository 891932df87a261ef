package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Message;

/** Sees the requests that clients of an account get, and what they publish, in order to time their responses. Thread-safe; must not wait. */
public interface ResponseWatcher {
    /** A client gets {@code request}, which has a reply subject. */
    void delivered(Message request);

    /** A client publishes {@code message}. */
    void published(Message message);
}
