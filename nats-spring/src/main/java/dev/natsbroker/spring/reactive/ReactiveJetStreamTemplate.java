package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.Redrive;
import dev.natsbroker.spring.core.RedriveStatus;
import dev.natsbroker.spring.observation.ProcessObservations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.api.PublishAck;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@link ReactiveJetStreamOperations} on a connection. Thread-safe.
 *
 * @since 0.1.0
 */
public final class ReactiveJetStreamTemplate implements ReactiveJetStreamOperations {
    private final JetStreamOperations jetStream;
    private final NatsConnectionFactory connections;
    private final PayloadConverters converters;
    private final PublishCalls calls;
    private final ProcessObservations observations;
    private final PartitionChecks partitions;

    /** Creates a template with a delivery timeout of two minutes and no observations. */
    public ReactiveJetStreamTemplate(NatsConnectionFactory connections, PayloadConverters converters) {
        this(new JetStreamTemplate(connections, converters), connections, converters);
    }

    /** Creates a template that publishes through {@code jetStream}, using its timeout, observations and send interceptors. */
    public ReactiveJetStreamTemplate(
            JetStreamOperations jetStream, NatsConnectionFactory connections, PayloadConverters converters) {
        this(jetStream, connections, converters, ProcessObservations.NONE);
    }

    /**
     * Also observes the deliveries.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public ReactiveJetStreamTemplate(
            JetStreamOperations jetStream,
            NatsConnectionFactory connections,
            PayloadConverters converters,
            ProcessObservations observations) {
        this.observations = observations;
        this.partitions = new PartitionChecks(connections, jetStream);
        this.jetStream = jetStream;
        this.connections = connections;
        this.converters = converters;
        this.calls = new PublishCalls(connections);
    }

    @Override
    public Mono<PublishAck> publish(String subject, @Nullable Object payload) {
        return publish(subject, payload, null);
    }

    @Override
    public Mono<PublishAck> publish(String subject, @Nullable Object payload, @Nullable String messageId) {
        ReactiveStreamMessageSpec message = to(subject).payload(payload);
        return (messageId == null ? message : message.messageId(messageId)).publish();
    }

    @Override
    public ReactiveStreamMessageSpec to(String subject, Object... variables) {
        return new ReactiveStreamMessageSpec(
                calls, jetStream.hasSendInterceptors(), () -> jetStream.to(subject, variables));
    }

    @Override
    public Mono<RedriveStatus> redrive(String stream, Redrive redrive) {
        return ReactiveThreads.call(() -> jetStream.redrive(stream, redrive));
    }

    @Override
    public Mono<RedriveStatus> redriveStatus(String stream) {
        return ReactiveThreads.call(() -> jetStream.redriveStatus(stream));
    }

    @Override
    public Mono<RedriveStatus> cancelRedrive(String stream) {
        return ReactiveThreads.call(() -> jetStream.cancelRedrive(stream));
    }

    @Override
    public <T> Flux<ReactiveDelivery<T>> consume(String stream, String consumer, Class<T> type) {
        return consume(stream, consumer, ParameterizedTypeReference.forType(type));
    }

    @Override
    public <T> Flux<ReactiveDelivery<T>> consume(String stream, String consumer, ParameterizedTypeReference<T> type) {
        return Flux.defer(() -> {
            Consumption consumption = new Consumption(connections, observations, stream, consumer);
            return consumption.deliver(
                    buffer -> pulls(stream, consumer, consumption, buffer), converters, type.getType());
        });
    }

    private Flux<Void> pulls(String stream, String consumer, Consumption consumption, PullBuffer buffer) {
        StreamPulls pulls = new StreamPulls(
                partitions,
                stream,
                consumer,
                (name, isPartition) -> PullLoop.pull(connections, name, consumer, isPartition, consumption, buffer));
        return new Outages(connections).onceDeclared(stream, pulls.run());
    }
}
