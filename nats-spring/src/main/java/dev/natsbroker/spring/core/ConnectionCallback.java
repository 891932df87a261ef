package dev.natsbroker.spring.core;

import io.nats.client.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Callback for working directly with the client library's connection.
 *
 * @param <T> the result type
 * @since 0.1.0
 */
@FunctionalInterface
public interface ConnectionCallback<T extends @Nullable Object> {
    /** Performs the operation. Must not close the connection. */
    T doWith(Connection connection) throws Exception;
}
