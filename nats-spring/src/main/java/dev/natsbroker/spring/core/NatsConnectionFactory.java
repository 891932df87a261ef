package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.producer.Producer;
import dev.natsbroker.spring.client.producer.Producers;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.JetStreamOptions;
import java.util.concurrent.CompletableFuture;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Manages one NATS connection: creates it on first use and closes it on shutdown. All components of this library take a factory rather than a
 * {@link Connection}, so that an application can start while the server is unavailable.
 *
 * <p>Thread-safe.
 *
 * @since 0.1.0
 */
public interface NatsConnectionFactory {
    /** Name of the connection among those of the application; {@code default} for the first. */
    String getName();

    /**
     * Returns the connection, connecting if necessary and waiting up to the configured timeout.
     *
     * @throws NatsConnectionException if the timeout elapses, or the factory was closed
     */
    Connection getConnection();

    /**
     * Returns a future that completes once the connection is established, connecting if necessary. If the factory is stopped, it completes
     * after the restart. It fails with a {@link NatsConnectionException} only if connecting is abandoned. Callbacks may block.
     */
    CompletableFuture<Connection> whenConnected();

    /**
     * Registers, before the connection exists, setup work that must run on it first, such as subscribing. Callers of {@link #getConnection()}
     * wait until that work has finished. The returned preparation must be run as soon as the connection is established.
     */
    default Preparation prepare() {
        return Runnable::run;
    }

    /** Returns the connection if it exists, regardless of its status; null otherwise. Never connects and never blocks. */
    @Nullable
    Connection getConnectionIfPresent();

    /**
     * Returns the connection status, which is {@code DISCONNECTED} only before the first connection. While jnats also reports
     * {@code DISCONNECTED} between reconnect attempts, this method reports {@code RECONNECTING} throughout.
     */
    default Status getStatus() {
        Connection connection = getConnectionIfPresent();
        if (connection == null) {
            return Status.DISCONNECTED;
        }
        Status status = connection.getStatus();
        return status == Status.DISCONNECTED ? Status.RECONNECTING : status;
    }

    /**
     * Returns the JetStream domain or API prefix of this connection. Templates, listeners and buckets use it unless their own options name one.
     * Pass it to jnats when you open a JetStream context on {@link #getConnection()}.
     *
     * @since 0.5.0
     */
    default JetStreamOptions getJetStreamOptions() {
        return JetStreamOptions.defaultOptions();
    }

    /**
     * Returns the time and the threads for all that works with this connection.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default NatsClock getClock() {
        return NatsClock.system();
    }

    /**
     * Returns what publishes to streams on a connection of this factory, and knows their partitions.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default Producer producerOf(Connection connection) {
        return Producers.of(connection, getJetStreamOptions());
    }

    /** Returns whether the connection has not been needed yet, so that it is neither established nor pending. */
    default boolean isUnused() {
        return false;
    }

    /** Returns whether the connection is draining in-flight messages before it is closed. */
    default boolean isDraining() {
        return false;
    }
}
