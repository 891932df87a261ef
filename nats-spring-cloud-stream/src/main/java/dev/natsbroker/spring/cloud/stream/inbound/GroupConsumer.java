package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.provisioning.InputDestination.Source;
import dev.natsbroker.spring.cloud.stream.provisioning.Names;
import dev.natsbroker.spring.config.JetStreamListenerEndpoint;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.NUID;
import io.nats.client.api.DeliverPolicy;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * The durable consumer of a group for one subject of a stream, or the consumer of a single instance without a group.
 *
 * @param source the subject and stream to consume
 * @param name its durable name
 * @param anonymous whether it belongs to a single instance
 * @param properties options of the binding
 */
record GroupConsumer(Source source, String name, boolean anonymous, NatsConsumerProperties properties) {
    private static final String DEAD_LETTERS = "dead.{stream}.{consumer}";

    /** The consumer that the binding names, else the consumer of {@code group}, else an anonymous consumer for this instance. */
    static GroupConsumer of(Source source, @Nullable String group, NatsConsumerProperties properties) {
        String durable = properties.getDurableName();
        if (durable != null) {
            return new GroupConsumer(source, durable, false, properties);
        }
        return group == null || !StringUtils.hasText(group)
                ? new GroupConsumer(
                        source, Names.consumer(source.subject(), "anonymous-" + NUID.nextGlobal()), true, properties)
                : new GroupConsumer(source, Names.consumer(source.subject(), group), false, properties);
    }

    /** The name of the consumer's stream. */
    String stream() {
        return Objects.requireNonNull(source.stream(), "stream");
    }

    boolean limitsDeliveries() {
        Integer limit = properties.getMaxDeliver();
        return limit != null && limit > 0;
    }

    /** Creates a listener endpoint that does not start automatically. */
    JetStreamListenerEndpoint endpoint(String id) {
        JetStreamListenerEndpoint endpoint = new JetStreamListenerEndpoint(id, stream(), name);
        endpoint.setSubjects(List.of(source.subject()));
        endpoint.setConsumerSettings(this::applyTo);
        endpoint.setAutoStartup(false);
        return endpoint;
    }

    private void applyTo(ConsumerSettings.Builder consumer) {
        DeliverPolicy policy = properties.getDeliverPolicy();
        if (policy != null) {
            consumer.deliverPolicy(policy);
        } else if (anonymous) {
            consumer.deliverPolicy(DeliverPolicy.New);
        }
        if (properties.getAckWait() != null) {
            consumer.ackWait(properties.getAckWait());
        }
        consumer.maxAckPending(properties.getMaxAckPending());
        consumer.maxDeliver(properties.getMaxDeliver());
        consumer.orderByToken(source.orderByToken());
        consumer.orderByKey(source.orderByToken() == null && "key".equals(properties.getOrderBy()));
        if (anonymous) {
            // its name is new
            consumer.provision(Provision.CREATE).inactiveThreshold(properties.getInactiveThreshold());
        }
    }

    /** The binding's dead letter subject, with placeholders; null if the binding configures no dead letters. */
    static @Nullable String deadLetterTemplate(NatsConsumerProperties properties) {
        String subject = properties.getDeadLetterSubject();
        return subject == null && properties.isAutoBindDlq() ? DEAD_LETTERS : subject;
    }

    /** The subjects that a dead letter stream must capture; null if the binder need not create one. */
    @Nullable
    String deadLetterSubjects(boolean isPartitioned) {
        String template = deadLetterTemplate(properties);
        if (template != null && isPartitioned) {
            template = template.replaceAll("[^.]*\\{stream}[^.]*", "*");
        }
        return template == null || !properties.isAutoBindDlq()
                ? null
                : template.replace("{stream}", stream())
                        .replace("{consumer}", name)
                        .replace("{subject}", source.subject());
    }
}
