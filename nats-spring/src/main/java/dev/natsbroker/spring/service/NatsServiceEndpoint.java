package dev.natsbroker.spring.service;

import dev.natsbroker.spring.config.CoreListenerEndpoint;
import dev.natsbroker.spring.config.ListenerOperation;
import dev.natsbroker.spring.config.ListenerOperation.FromService;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpoint;
import dev.natsbroker.spring.listener.ListenerCall;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * Listener endpoint for a whole service. Add the service's endpoints, then add it to the listener registry.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class NatsServiceEndpoint implements NatsListenerEndpoint {
    private static final Pattern LITERAL_SUBJECT = Pattern.compile("[^.*>{}\\s]+(\\.[^.*>{}\\s]+)*");

    private final String id;
    private final ServiceDescription description;
    private final List<Part> parts = new ArrayList<>();
    private String connection = "";
    private @Nullable Boolean autoStartup;
    private String discoveryPrefix = "$SRV";

    /** Creates a service without endpoints. */
    public NatsServiceEndpoint(String id, ServiceDescription description) {
        this.id = id;
        this.description = description;
    }

    @Override
    public String getId() {
        return id;
    }

    /** Name of the connection; empty means the default one. */
    public void setConnection(String connection) {
        this.connection = connection;
    }

    /** Whether to start automatically with the application context. */
    public void setAutoStartup(boolean autoStartup) {
        this.autoStartup = autoStartup;
    }

    /** Sets the prefix of the discovery subjects, without wildcards; {@code $SRV} by default. */
    public void setDiscoveryPrefix(String discoveryPrefix) {
        Assert.isTrue(
                LITERAL_SUBJECT.matcher(discoveryPrefix).matches(),
                () -> "Discovery prefix '" + discoveryPrefix + "' of service '" + description.name()
                        + "' is not allowed; it must be a subject without wildcards, like $SRV");
        this.discoveryPrefix = discoveryPrefix;
    }

    /**
     * Adds an endpoint with its discovery description and its listener, which uses the service's connection. Endpoints may share a name
     * (ADR-32) or a subject, but not both, since they would be indistinguishable.
     */
    public void addEndpoint(EndpointDescription endpoint, CoreListenerEndpoint listener) {
        Assert.isTrue(
                parts.stream().noneMatch(part -> part.isLike(endpoint)),
                () -> "Service '" + description.name() + "' has two endpoints '" + endpoint.name() + "' on subject '"
                        + endpoint.subject() + "'; give one of them another name or another subject");
        parts.add(new Part(endpoint, listener));
    }

    @Override
    public NatsListenerContainer createContainer(NatsListenerContainerFactory defaults) {
        Assert.isTrue(
                !parts.isEmpty(),
                () -> "Service '" + description.name() + "' has no endpoints; annotate methods with @NatsEndpoint");
        List<ServiceContainer.Member> members =
                parts.stream().map(part -> member(part, defaults)).toList();
        return new ServiceContainer(
                id,
                defaults.getConnections().get(connection),
                autoStartup == null ? defaults.isAutoStartup() : autoStartup,
                defaults.getShutdownTimeout(),
                description,
                discoveryPrefix,
                members);
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    @Override
    public List<ListenerOperation> describe(NatsListenerContainerFactory defaults) {
        List<ListenerOperation> operations = new ArrayList<>();
        for (Part part : parts) {
            String queue = part.description.queueGroup();
            FromService source = new FromService(
                    description.name(),
                    description.version(),
                    description.description(),
                    queue.isEmpty() ? null : queue,
                    part.description.metadata());
            for (ListenerOperation each : part.listener.describe(defaults)) {
                operations.add(new ListenerOperation(
                        each.name(), each.connection(), source, each.subjects(), each.signature(), each.sendTo()));
            }
        }
        return operations;
    }

    private ServiceContainer.Member member(Part part, NatsListenerContainerFactory defaults) {
        EndpointStatistics statistics =
                new EndpointStatistics(defaults.getObservation(), defaults.isIncludeExceptionMessage());
        part.listener.setConnection(connection);
        part.listener.setKind(ListenerCall.Kind.SERVICE);
        part.listener.setObservationDecorator(ignored -> statistics);
        return new ServiceContainer.Member(part.description, statistics, defaults.createContainer(part.listener));
    }

    private record Part(EndpointDescription description, CoreListenerEndpoint listener) {
        boolean isLike(EndpointDescription other) {
            return description.name().equals(other.name())
                    && description.subject().equals(other.subject());
        }
    }
}
