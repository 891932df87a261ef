package dev.natsbroker.autoconfigure.client;

import io.nats.client.Options;

/**
 * Callback for customizing connection options after the properties have been applied. Beans of this type are called in bean order, on each
 * attempt to create a connection.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface NatsOptionsCustomizer {
    /**
     * Customizes {@code options}.
     *
     * @param connection name of the connection, {@code default} for the default connection
     */
    void customize(String connection, Options.Builder options);
}
