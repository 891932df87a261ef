package dev.natsbroker.spring.event;

import dev.natsbroker.spring.support.Secrets;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener.Events;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEvent;

/**
 * Event published when a connection is established, lost, reestablished or closed, or when its server is about to shut down. Published on a
 * client library thread; event listeners must not block.
 *
 * @since 0.1.0
 */
public final class NatsConnectionEvent extends ApplicationEvent {
    private static final long serialVersionUID = 1L;

    private final String name;
    private final Events type;
    private final @Nullable String serverUrl;
    private final transient Connection connection;

    /** Creates an event for the connection with the given {@code name}. */
    public NatsConnectionEvent(
            Object source, String name, Events type, @Nullable String serverUrl, Connection connection) {
        super(source);
        this.name = name;
        this.type = type;
        this.serverUrl = Secrets.hideIn(serverUrl);
        this.connection = connection;
    }

    /** Name of the connection, e.g. {@code default}. */
    public String getName() {
        return name;
    }

    /** The event type. */
    public Events getType() {
        return type;
    }

    /** URL of the affected server, without credentials; null if there is none, e.g. after a disconnect. */
    public @Nullable String getServerUrl() {
        return serverUrl;
    }

    /** The connection. */
    public Connection getConnection() {
        return connection;
    }

    @Override
    public String toString() {
        return "NatsConnectionEvent[name=" + name + ", type=" + type.name() + ", serverUrl=" + serverUrl + "]";
    }
}
