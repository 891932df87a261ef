package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.provisioning.InputDestination.Source;
import dev.natsbroker.spring.cloud.stream.provisioning.NatsProvisioner;
import dev.natsbroker.spring.cloud.stream.provisioning.TemporaryFailures;
import dev.natsbroker.spring.config.JetStreamListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.StreamDefinitions;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import io.nats.client.Connection;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and removes the consumers of groups. Thread-safe. */
final class GroupConsumers {
    private static final Logger log = LoggerFactory.getLogger(GroupConsumers.class);

    private final NatsListenerContainerFactory factory;
    private final JetStreamOperations jetStream;
    private final NatsProvisioner provisioner;

    /** Configures consumers in the same way as the listeners of {@code factory}. */
    GroupConsumers(NatsListenerContainerFactory factory, JetStreamOperations jetStream, NatsProvisioner provisioner) {
        this.factory = factory;
        this.jetStream = jetStream;
        this.provisioner = provisioner;
    }

    /** The consumers through which a group, or an instance without one, reads these sources. Their dead letter streams exist on return. */
    List<GroupConsumer> of(List<Source> sources, @Nullable String group, NatsConsumerProperties properties) {
        List<GroupConsumer> consumers = sources.stream()
                .map(source -> GroupConsumer.of(source, group, properties))
                .toList();
        for (GroupConsumer consumer : consumers) {
            String letters = consumer.deadLetterSubjects(
                    !provisioner.partitionsOf(consumer.stream()).isEmpty());
            if (letters != null) {
                provisioner.provisionDeadLetters(letters);
            }
        }
        return consumers;
    }

    /** Creates the consumer if it is missing, so that it receives messages published from now on. Blocks until the server responds. */
    StreamListenerContainer provision(GroupConsumer consumer) {
        JetStreamListenerEndpoint endpoint = consumer.endpoint(consumer.name());
        // Only the server can store the dead letter of a message that reaches the limit while nobody polls.
        String letters = GroupConsumer.deadLetterTemplate(consumer.properties());
        if (!consumer.limitsDeliveries()) {
            endpoint.setSettings(settings -> settings.deadLetterSubject(null));
        } else if (letters != null) {
            endpoint.setSettings(settings -> settings.deadLetterSubject(letters));
        }
        endpoint.setHandler((message, ack) -> {});
        StreamListenerContainer container = (StreamListenerContainer) factory.createContainer(endpoint);
        keep(consumer, container);
        TemporaryFailures.retry(() -> {
            container.provision();
            return true;
        });
        return container;
    }

    /** Lets {@code container} recreate the binder's stream if it is deleted. */
    void keep(GroupConsumer consumer, NatsListenerContainer container) {
        StreamConfiguration own = consumer.source().definition();
        if (own != null && container instanceof StreamListenerContainer listener) {
            StreamDefinitions declared = factory.getJetStream().getStreamDefinitions();
            listener.setStreamDefinitions(name -> {
                StreamConfiguration found = declared.find(name);
                return found == null && name.equals(own.getName()) ? own : found;
            });
        }
    }

    /** The streams on which the server has the consumer. */
    List<String> streamsOf(GroupConsumer consumer) {
        List<String> partitions = provisioner.partitionsOf(consumer.stream());
        return partitions.isEmpty() ? List.of(consumer.stream()) : partitions;
    }

    /** Deletes an anonymous consumer, but not the consumer of a group. Does nothing while disconnected. */
    void remove(GroupConsumer consumer) {
        Connection connection = factory.getConnections().get("").getConnectionIfPresent();
        if (!consumer.anonymous() || connection == null || connection.getStatus() != Connection.Status.CONNECTED) {
            return;
        }
        try {
            for (String stream : streamsOf(consumer)) {
                jetStream.execute(open -> open.jetStreamManagement().deleteConsumer(stream, consumer.name()));
            }
        } catch (NatsException | IllegalStateException e) {
            log.debug("Consumer '{}' was not deleted; it expires after its inactive threshold", consumer.name(), e);
        }
    }
}
