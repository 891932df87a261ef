package dev.natsbroker.autoconfigure.endpoint;

import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.listener.ListenerSnapshot;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerContainer;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerState;
import dev.natsbroker.spring.listener.jetstream.queue.ListenerWait;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.support.Secrets;
import io.nats.client.Connection;
import io.nats.client.Statistics;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * Actuator endpoint that describes connections and listeners, and controls listeners: {@code GET /actuator/nats}, {@code GET
 * /actuator/nats/<listener>} and {@code POST /actuator/nats/<listener>} with {@code {"action": "pause"}}, {@code resume}, {@code start} or
 * {@code stop}, or with {@code {"action": "replay", "from": "2026-01-31T08:00:00Z"}}.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@Endpoint(id = "nats")
public final class NatsEndpoint {
    private final NatsConnections connections;
    private final NatsListenerEndpointRegistry listeners;

    /** Creates an endpoint for these connections and listeners. */
    public NatsEndpoint(NatsConnections connections, NatsListenerEndpointRegistry listeners) {
        this.connections = connections;
        this.listeners = listeners;
    }

    /** All connections and listeners, by name and id. */
    @ReadOperation
    public NatsDescriptor nats() {
        listeners.measureLag();
        return new NatsDescriptor(
                connections.getAll().stream()
                        .map(ConnectionDescriptor::of)
                        .sorted(Comparator.comparing(ConnectionDescriptor::name))
                        .toList(),
                listeners.getContainers().stream()
                        .map(NatsListenerContainer::getSnapshot)
                        .sorted(Comparator.comparing(ListenerSnapshot::id))
                        .toList(),
                jetStream(),
                waiting());
    }

    private Map<String, Map<String, String>> waiting() {
        Map<String, Map<String, String>> waits = new TreeMap<>();
        for (NatsListenerContainer container : listeners.getContainers()) {
            if (container instanceof StreamListenerContainer jetStream
                    && jetStream.getWait() instanceof ListenerWait wait) {
                waits.put(container.getId(), wait.describe());
            }
        }
        return waits;
    }

    private Map<String, JetStreamListenerState> jetStream() {
        Map<String, JetStreamListenerState> states = new TreeMap<>();
        for (NatsListenerContainer container : listeners.getContainers()) {
            if (container instanceof JetStreamListenerContainer jetStream) {
                states.put(container.getId(), jetStream.getJetStreamState());
            }
        }
        return states;
    }

    /** One listener; null, which becomes a 404, if there is none with this id. */
    @ReadOperation
    public @Nullable ListenerSnapshot listener(@Selector String id) {
        NatsListenerContainer container = listeners.findContainer(id);
        return container == null ? null : container.getSnapshot();
    }

    /**
     * Applies {@code action} to a listener and returns its resulting state; null if there is none with this id.
     *
     * @throws InvalidEndpointRequestException if there is no such action
     */
    public @Nullable ListenerSnapshot control(String id, String action) {
        return control(id, action, null);
    }

    /**
     * The same, and the action may be {@code replay}.
     *
     * @param from the time from which to replay, as in {@code 2026-01-31T08:00:00Z}
     * @throws InvalidEndpointRequestException if there is no such action, or the listener cannot replay
     * @since 0.5.0
     */
    @WriteOperation
    public @Nullable ListenerSnapshot control(@Selector String id, String action, @Nullable String from) {
        if (listeners.findContainer(id) == null) {
            return null;
        }
        if (action.equalsIgnoreCase("replay")) {
            replay(id, from);
        } else {
            actionOf(action).apply(listeners, id);
        }
        return listener(id);
    }

    private void replay(String id, @Nullable String from) {
        try {
            listeners.replayFrom(id, timeOf(from));
        } catch (UnsupportedOperationException | IllegalStateException | JetStreamException e) {
            String reason = String.valueOf(e.getMessage());
            throw new InvalidEndpointRequestException(reason, reason, e);
        }
    }

    private static Instant timeOf(@Nullable String from) {
        try {
            return Instant.parse(String.valueOf(from));
        } catch (DateTimeParseException e) {
            String reason =
                    "The action replay needs 'from' with a time such as 2026-01-31T08:00:00Z, but it is " + from;
            throw new InvalidEndpointRequestException(reason, reason, e);
        }
    }

    private static ListenerAction actionOf(String action) {
        try {
            return ListenerAction.valueOf(action.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new InvalidEndpointRequestException(
                    "Action '" + action + "' is not one of pause, resume, start, stop and replay", "Unknown action");
        }
    }

    private enum ListenerAction {
        PAUSE {
            @Override
            void apply(NatsListenerEndpointRegistry listeners, String id) {
                listeners.pause(id);
            }
        },
        RESUME {
            @Override
            void apply(NatsListenerEndpointRegistry listeners, String id) {
                listeners.resume(id);
            }
        },
        START {
            @Override
            void apply(NatsListenerEndpointRegistry listeners, String id) {
                listeners.start(id);
            }
        },
        STOP {
            @Override
            void apply(NatsListenerEndpointRegistry listeners, String id) {
                listeners.stop(id);
            }
        };

        abstract void apply(NatsListenerEndpointRegistry listeners, String id);
    }

    /**
     * The response of the endpoint.
     *
     * @param connections all connections
     * @param listeners all listeners
     * @param jetStream counts of acked, nacked and dead-lettered messages, by the id of the JetStream listener
     * @param waiting since when and for which exception a listener waits for the end of an outage, by its id
     */
    public record NatsDescriptor(
            List<ConnectionDescriptor> connections,
            List<ListenerSnapshot> listeners,
            Map<String, JetStreamListenerState> jetStream,
            Map<String, Map<String, String>> waiting) {}

    /**
     * Description of a connection.
     *
     * @param name its name
     * @param status its status, e.g. {@code CONNECTED}; {@code DISCONNECTED} before it has connected
     * @param url URL of its server without user and password; null while disconnected
     * @param serverName name of its server; null while disconnected
     * @param inMessages messages received
     * @param outMessages messages sent
     * @param reconnects number of reconnects
     */
    public record ConnectionDescriptor(
            String name,
            String status,
            @Nullable String url,
            @Nullable String serverName,
            long inMessages,
            long outMessages,
            long reconnects) {
        static ConnectionDescriptor of(NatsConnectionFactory factory) {
            String status = factory.getStatus().name();
            Connection connection = factory.getConnectionIfPresent();
            if (connection == null) {
                return new ConnectionDescriptor(factory.getName(), status, null, null, 0, 0, 0);
            }
            Statistics statistics = connection.getStatistics();
            return new ConnectionDescriptor(
                    factory.getName(),
                    status,
                    Secrets.hideIn(connection.getConnectedUrl()),
                    connection.getServerInfo().getServerName(),
                    statistics.getInMsgs(),
                    statistics.getOutMsgs(),
                    statistics.getReconnects());
        }
    }
}
