package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.SubjectMatcher;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.util.List;

/** Selects the declarations that can be provisioned before the application's listeners are known. Calls block. */
final class MissingResources {
    private final Topology topology;
    private final StreamProvisioning server;

    MissingResources(Topology topology, Connection connection, JetStreamOptions options) {
        this.topology = topology;
        this.server = new StreamProvisioning(connection, options, Provision.NONE);
    }

    List<StreamConfiguration> streams() {
        return topology.streams().values().stream()
                .filter(stream -> keepsMessages(stream) && !exists(String.valueOf(stream.getName())))
                .toList();
    }

    /** Without a consumer for its subject, an interest stream would confirm a message and drop it. */
    private boolean keepsMessages(StreamConfiguration stream) {
        String name = String.valueOf(stream.getName());
        List<String> subjects = stream.getSubjects().isEmpty() ? List.of(name) : stream.getSubjects();
        return stream.getRetentionPolicy() != RetentionPolicy.Interest
                || subjects.stream().allMatch(subject -> hasConsumer(name, subject));
    }

    private boolean hasConsumer(String stream, String subject) {
        return topology.consumers().stream()
                .anyMatch(consumer -> consumer.stream().equals(stream) && takes(consumer, subject));
    }

    private static boolean takes(ConsumerDeclaration consumer, String subject) {
        List<String> filters = consumer.configuration().getFilterSubjects();
        return filters == null
                || filters.isEmpty()
                || filters.stream().anyMatch(filter -> SubjectMatcher.covers(filter, subject));
    }

    private boolean exists(String stream) {
        return server.find(stream) != null
                || (isPartitioned(stream) && server.find(Partitioning.streamOf(stream, 0)) != null);
    }

    List<ConsumerDeclaration> consumers() {
        return topology.consumers().stream()
                .filter(consumer -> !exists(consumer, consumer.stream())
                        && !(isPartitioned(consumer.stream())
                                && exists(consumer, Partitioning.streamOf(consumer.stream(), 0))))
                .toList();
    }

    private boolean isPartitioned(String stream) {
        StreamConfiguration declared = topology.findStream(stream);
        return declared != null && Partitioning.declaredBy(declared) != null;
    }

    private boolean exists(ConsumerDeclaration consumer, String stream) {
        return server.ask("consumer '" + consumer.name() + "'", jetStream -> {
            try {
                jetStream.getConsumerInfo(stream, consumer.name());
                return true;
            } catch (JetStreamApiException e) {
                return false; // provisioning reports any cause other than its absence
            }
        });
    }
}
