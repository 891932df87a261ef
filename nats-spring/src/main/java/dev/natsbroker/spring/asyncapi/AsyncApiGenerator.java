package dev.natsbroker.spring.asyncapi;

import dev.natsbroker.spring.client.dial.ServerUrls;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.topology.Topology;
import io.nats.client.Connection;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import org.apiguardian.api.API;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Generates the AsyncAPI 3 document of an application from its registered listeners and its declared streams. It asks no server.
 * Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class AsyncApiGenerator {

    private final NatsListenerEndpointRegistry listeners;
    private final Topology topology;
    private final NatsConnections connections;
    private final PayloadConverters converters;
    private final JsonMapper mapper;

    /**
     * Creates a generator.
     *
     * @param mapper the one that converts payloads, so that the schemas have its names and formats
     */
    public AsyncApiGenerator(
            NatsListenerEndpointRegistry listeners,
            Topology topology,
            NatsConnections connections,
            PayloadConverters converters,
            JsonMapper mapper) {
        this.listeners = listeners;
        this.topology = topology;
        this.connections = connections;
        this.converters = converters;
        this.mapper = mapper;
    }

    /** Generates the document for the application with this name and version. */
    public ObjectNode generate(String title, String version) {
        ObjectNode document = JsonNodeFactory.instance.objectNode().put("asyncapi", "3.0.0");
        document.putObject("info").put("title", title).put("version", version);
        ObjectNode servers = document.putObject("servers");
        connections.getAll().stream()
                .sorted(Comparator.comparing(NatsConnectionFactory::getName))
                .forEach(connection -> addServer(connection, servers));

        Channels channels = new Channels(document.putObject("channels"));
        ObjectNode operationsNode = document.putObject("operations");
        ObjectNode components = document.putObject("components");
        Messages messages = new Messages(
                components.putObject("messages"),
                converters,
                new JsonSchemas(components.putObject("schemas"), mapper, converters));
        DeclaredStreams streams = new DeclaredStreams(topology);
        Operations operations = new Operations(operationsNode, channels, messages, streams);
        listeners.describe().forEach(operations::add);
        streams.addTo(channels, document);
        return document;
    }

    /** Takes only host and port from the URL, which may have a password or a token. */
    private static void addServer(NatsConnectionFactory factory, ObjectNode servers) {
        Connection connection = factory.getConnectionIfPresent();
        List<URI> configured =
                connection == null ? List.of() : connection.getOptions().getServers();
        if (!configured.isEmpty()) {
            String authority = ServerUrls.readable(configured.get(0).getRawAuthority());
            servers.putObject(Keys.sanitize(factory.getName()))
                    .put("host", authority.substring(authority.lastIndexOf('@') + 1))
                    .put("protocol", "nats");
        }
    }
}
