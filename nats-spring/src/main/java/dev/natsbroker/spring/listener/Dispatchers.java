package dev.natsbroker.spring.listener;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import org.apiguardian.api.API;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes dispatchers, allowing for a closed connection having already closed its own.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class Dispatchers {
    private static final Logger log = LoggerFactory.getLogger(Dispatchers.class);

    private Dispatchers() {}

    /** Unsubscribes and stops the receiving thread immediately, interrupting a running handler. */
    public static void close(Connection connection, Dispatcher dispatcher) {
        try {
            if (dispatcher.isActive()) {
                connection.closeDispatcher(dispatcher);
            }
        } catch (IllegalStateException | IllegalArgumentException e) {
            log.debug("The connection has closed its dispatcher already", e);
        }
    }
}
