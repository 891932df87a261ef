package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Publisher;

/** Publishes from one server thread to the subscribers of any account. Owned by that thread; messages are sent on {@link #flush()}. */
public interface AccountPublishers {
    /** The publisher for {@code account}. */
    Publisher of(Account account);

    /** Releases what is cached of removed subscriptions and accounts. */
    void sweep();

    /** Sends the published messages. */
    void flush();
}
