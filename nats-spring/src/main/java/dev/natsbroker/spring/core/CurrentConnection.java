package dev.natsbroker.spring.core;

import dev.natsbroker.spring.core.connection.ConnectionEvents;
import dev.natsbroker.spring.core.connection.DeniedSubjects;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.Options;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the single connection of a factory, established or pending. It is created on first use, and replaced if the client library closes it
 * despite unlimited reconnects. There is no connection between {@link #stop} and {@link #open}. Thread-safe and non-blocking.
 */
final class CurrentConnection {
    private static final Logger log = LoggerFactory.getLogger(DefaultNatsConnectionFactory.class);

    private final String name;
    private final Supplier<Options> options;
    private final Duration retryDelay;
    private final ConnectionEvents events;
    private final DeniedSubjects denied;
    private final Consumer<Connection> onConnection;
    private final Object lock = new Object();

    // guarded by lock
    private @Nullable Connector connector;
    /** The connector's result; fails on stop. */
    private @Nullable CompletableFuture<Connection> connected;
    /** The connection for asynchronous callers; survives a stop and completes after the next start. */
    private CompletableFuture<Connection> awaited = new CompletableFuture<>();

    private boolean stopped;

    private volatile @Nullable Connection connection;

    /** {@code onConnection} is called for each new connection before it is handed to any caller. */
    CurrentConnection(
            String name,
            Supplier<Options> options,
            Duration retryDelay,
            ConnectionEvents events,
            DeniedSubjects denied,
            Consumer<Connection> onConnection) {
        this.name = name;
        this.options = options;
        this.retryDelay = retryDelay;
        this.events = events;
        this.denied = denied;
        this.onConnection = onConnection;
    }

    /** The connection if it exists, regardless of its status. */
    @Nullable
    Connection present() {
        return connection;
    }

    /**
     * The connection, established or pending; starts connecting if there is none.
     *
     * @throws NatsConnectionException if it was stopped
     */
    CompletableFuture<Connection> connecting() {
        synchronized (lock) {
            if (stopped) {
                throw closed();
            }
            return beginToConnect().copy();
        }
    }

    /** Like {@link #connecting}, but if stopped, completes after the next start. */
    CompletableFuture<Connection> whenConnected() {
        synchronized (lock) {
            if (!stopped) {
                beginToConnect();
            }
            return awaited.copy();
        }
    }

    /** The caller must hold the lock. */
    private CompletableFuture<Connection> beginToConnect() {
        if (connected == null || isGivenUp(connection)) {
            prepare().startInBackground();
        }
        return Objects.requireNonNull(connected);
    }

    /** Whether no connection exists or is pending. */
    boolean isUnused() {
        synchronized (lock) {
            return connected == null && connection == null;
        }
    }

    /** Returns the connector for the first connection; null if connecting has already started. */
    @Nullable
    Connector prepareFirst() {
        synchronized (lock) {
            return connected == null ? prepare() : null;
        }
    }

    /** The connector of the pending or established connection; null if connecting has not started. */
    @Nullable
    Connector connector() {
        synchronized (lock) {
            return connector;
        }
    }

    /**
     * The client library closes a connection after the server has rejected its credentials twice, regardless of the reconnect options. It also
     * closes it when the configured reconnect attempts are exhausted, which is intended.
     */
    private static boolean isGivenUp(@Nullable Connection present) {
        return present != null
                && present.getStatus() == Status.CLOSED
                && present.getOptions().getMaxReconnect() < 0;
    }

    /** Handles a closed connection: creates a new one if the client library abandoned it. */
    void renew(Connection closed) {
        synchronized (lock) {
            if (closed != connection || stopped) {
                return;
            }
            if (!isGivenUp(closed)) {
                log.error("NATS connection '{}' is closed: all attempts to reconnect have failed", name);
                return;
            }
            log.error("NATS connection '{}' was closed by the client library; creating a new one", name);
            prepare().startInBackground();
        }
    }

    /** The caller must hold the lock. */
    private Connector prepare() {
        connection = null;
        renewAwaited();
        Connector newConnector = new Connector(name, options, retryDelay, events::slowConsumer, denied);
        connector = newConnector;
        connected = newConnector.connected().thenApply(made -> adopt(newConnector, made));
        connected.whenComplete((made, failure) -> {
            tellAwaiting(newConnector, made, failure);
            if (made != null) {
                // Published last: an event listener may rely on what the waiting callers set up, such as the
                // application's own subscriptions.
                events.connected(made);
            }
        });
        return newConnector;
    }

    /** The caller must hold the lock. */
    private void renewAwaited() {
        if (awaited.isDone()) {
            awaited = new CompletableFuture<>();
        }
    }

    private Connection adopt(Connector by, Connection newConnection) {
        synchronized (lock) {
            if (connector != by) {
                // stopped just as the connection was established
                Connector.closeQuietly(newConnection);
                throw closed();
            }
            onConnection.accept(newConnection);
            connection = newConnection;
        }
        newConnection.addConnectionListener(events);
        return newConnection;
    }

    private void tellAwaiting(Connector by, @Nullable Connection made, @Nullable Throwable failure) {
        CompletableFuture<Connection> awaiting;
        synchronized (lock) {
            if (connector != by) {
                return;
            }
            awaiting = awaited;
        }
        if (failure == null) {
            awaiting.complete(made);
        } else {
            awaiting.completeExceptionally(failure instanceof CompletionException ? failure.getCause() : failure);
        }
    }

    /** Allows connections to be created. */
    void open() {
        synchronized (lock) {
            stopped = false;
        }
    }

    /** Prevents new connections; an existing one is retained until {@link #forget}. */
    void stop() {
        Connector given;
        synchronized (lock) {
            stopped = true;
            given = connector;
            connector = null;
            connected = null;
            renewAwaited();
        }
        if (given != null) {
            given.cancel();
        }
    }

    /** Discards the connection that existed at the stop, which is now closed. */
    void forget() {
        connection = null;
    }

    /** Called when the factory will never be started again. */
    void giveUp() {
        CompletableFuture<Connection> awaiting;
        synchronized (lock) {
            awaiting = awaited;
        }
        awaiting.completeExceptionally(closed());
    }

    private NatsConnectionException closed() {
        return new ConnectionStoppedException(
                "NATS connection '" + name + "' was closed: the application has been stopped", null);
    }
}
