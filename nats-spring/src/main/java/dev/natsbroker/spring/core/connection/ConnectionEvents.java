package dev.natsbroker.spring.core.connection;

import dev.natsbroker.spring.event.NatsConnectionEvent;
import dev.natsbroker.spring.event.NatsSlowConsumerEvent;
import dev.natsbroker.spring.support.Secrets;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;

/** Logs the connection events of a factory and publishes them to the application. Thread-safe once the publisher is set. */
public final class ConnectionEvents implements ConnectionListener {
    /** Applications set the level of these lines by the name of the factory. */
    static final String LOGGER = "dev.natsbroker.spring.core.DefaultNatsConnectionFactory";

    private static final Logger log = LoggerFactory.getLogger(LOGGER);

    private final Object factory;
    private final String name;
    private final Consumer<Connection> onClosed;
    private ApplicationEventPublisher publisher = event -> {};

    /** {@code onClosed} is notified of a closed connection before the application does. */
    public ConnectionEvents(Object factory, String name, Consumer<Connection> onClosed) {
        this.factory = factory;
        this.name = name;
        this.onClosed = onClosed;
    }

    public void setPublisher(ApplicationEventPublisher publisher) {
        this.publisher = publisher;
    }

    public void connected(Connection connection) {
        publish(connection, Events.CONNECTED, connection.getConnectedUrl());
    }

    public void slowConsumer(long dropped) {
        publisher.publishEvent(new NatsSlowConsumerEvent(factory, name, dropped));
    }

    @Override
    @Deprecated
    public void connectionEvent(Connection source, Events type) {
        connectionEvent(source, type, 0L, "");
    }

    @Override
    public void connectionEvent(Connection source, Events type, Long time, String uri) {
        log.info("NATS connection '{}' {} {}", name, type.getEvent(), uri == null ? "" : Secrets.hide(uri));
        if (type == Events.CLOSED) {
            onClosed.accept(source);
        }
        publish(source, type, uri);
    }

    private void publish(Connection source, Events type, @Nullable String serverUrl) {
        try {
            publisher.publishEvent(new NatsConnectionEvent(factory, name, type, serverUrl, source));
        } catch (RuntimeException e) {
            log.error("A listener of NATS connection events failed on {}", type.name(), e);
        }
    }
}
