package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.jwt.AccountChange;

/**
 * A port or feature of a running broker. A service is opened by its constructor or factory, which binds its ports and recovers its state, and
 * then goes through these steps together with the others, in the order of opening unless a step says otherwise. The broker calls one step at a
 * time.
 */
public interface Service {

    /** Starts to accept and open connections; called when all services are open. */
    default void start() {}

    /**
     * Loads and checks what a reload changes, without applying it.
     *
     * @return applies the changes, once no service has rejected them
     * @throws IllegalArgumentException to reject the reload
     */
    default Runnable prepareReload(ServerConfiguration next) {
        return () -> {};
    }

    /**
     * Like {@link #prepareReload}, when only some accounts of operator mode have changed. Its cost must not depend on the other accounts and
     * their connections.
     */
    default Runnable prepareAccounts(ServerConfiguration next, AccountChange change) {
        return () -> {};
    }

    /** Accepts no more clients: the first step of lame duck mode and of a stop, so it may be called twice. */
    default void stopAccepting() {}

    /** Moves clients and work to other servers. In reverse order. */
    default void enterLameDuckMode() {}

    /** Finishes work that needs other services, before any of them stops. */
    default void prepareStop() {}

    /** Stops its work while the connections to other servers are still open. */
    default void stop() {}

    /** Releases its sockets and threads. In reverse order, and also if the start has failed. */
    default void close() {}
}
