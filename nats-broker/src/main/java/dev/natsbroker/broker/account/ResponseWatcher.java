package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Message;

/**
 * Observes the requests that an account's clients receive and the messages that they publish, in order to time their responses. Thread-safe;
 * must not block.
 */
public interface ResponseWatcher {
    /** A client receives {@code request}, which has a reply subject. */
    void delivered(Message request);

    /** A client publishes {@code message}. */
    void published(Message message);
}
