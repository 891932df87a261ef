package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Publisher;

/** Publishes from one server thread to the subscribers of any account. Owned by that thread; messages are sent on {@link #flush()}. */
public interface AccountPublishers {
    /** The publisher for {@code account}. */
    Publisher of(Account account);

    /** Discards the publisher of a removed account. */
    void forget(Account account);

    /** Sends the published messages. */
    void flush();
}
