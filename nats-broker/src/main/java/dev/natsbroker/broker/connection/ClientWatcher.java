package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.MessageSender;

/** Is notified when clients connect and disconnect. Called on their event loops, so it must not block. Thread-safe. */
public interface ClientWatcher {
    /** A watcher that does nothing. */
    ClientWatcher NONE = new ClientWatcher() {};

    /** A client has authenticated. */
    default void loggedIn(MessageSender client) {}

    /** A client was rejected after the auth callout of an account was consulted. */
    default void rejectedByService(ClosedClient client, Account account, String reason) {}

    /** A connection has closed, whether or not its client had authenticated. */
    default void closed(ClosedClient client) {}
}
