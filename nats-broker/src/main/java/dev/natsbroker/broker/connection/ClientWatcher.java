package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Account;

/** Is notified of clients that come and go. Called on their event loops: must not wait. Thread-safe. */
public interface ClientWatcher {
    /** Nobody. */
    ClientWatcher NONE = new ClientWatcher() {};

    /** A client has logged in. */
    default void loggedIn(ClientConnection client) {}

    /** A client is turned away about which the service of an account was asked. */
    default void refusedByService(ClosedClient client, Account account, String reason) {}

    /** A connection has ended, whether its client had logged in or not. */
    default void closed(ClosedClient client) {}
}
