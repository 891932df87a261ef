package dev.natsbroker.spring.cloud.stream.outbound;

import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.cloud.stream.binding.BoundFunctions;
import dev.natsbroker.spring.cloud.stream.properties.NatsProducerProperties;
import dev.natsbroker.spring.cloud.stream.provisioning.OutputDestination;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.MessageSpec;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.core.StreamMessageSpec;
import io.nats.client.impl.Headers;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.cloud.stream.binder.HeaderMode;
import org.springframework.integration.handler.AbstractMessageHandler;
import org.springframework.integration.support.ErrorMessageStrategy;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;

/** Creates the message handlers of output bindings. Thread-safe. */
public final class OutputBindings {
    private final NatsOperations nats;
    private final JetStreamOperations jetStream;
    private final Unconfirmed unconfirmed;
    private final BoundFunctions functions;
    private final Supplier<NatsScheduler> scheduler;

    /** Creates an instance that publishes with these templates. The scheduler times the retries of reactive functions. */
    public OutputBindings(
            NatsOperations nats,
            JetStreamOperations jetStream,
            Unconfirmed unconfirmed,
            BoundFunctions functions,
            Supplier<NatsScheduler> scheduler) {
        this.scheduler = scheduler;
        this.functions = functions;
        this.nats = nats;
        this.jetStream = jetStream;
        this.unconfirmed = unconfirmed;
    }

    /**
     * Creates a handler that publishes the messages of a binding's channel.
     *
     * @param errors receives the failures of asynchronous publishing; null to log them
     */
    public AbstractMessageHandler handler(
            OutputDestination destination,
            ExtendedProducerProperties<NatsProducerProperties> properties,
            @Nullable MessageChannel errors,
            ErrorMessageStrategy strategy) {
        NatsProducerProperties extension = properties.getExtension();
        Publisher<?> publisher = extension.isCore()
                ? new ToSubscribers(nats)
                : extension.isAsync()
                        ? new AsyncPublisher(jetStream, unconfirmed, errors, strategy)
                        : new ToStream(jetStream);
        OutboundHandler handler = new OutboundHandler(
                new OutboundSubject(destination, properties.isPartitioned()),
                new PartitionKey(properties.getPartitionKeyExpression()),
                properties.getHeaderMode() != HeaderMode.none,
                publisher,
                functions.isReactive(properties.getBindingName()),
                scheduler);
        handler.setComponentName(destination.subject());
        return handler;
    }

    /** Waits until the stream has stored the message. */
    private record ToStream(JetStreamOperations jetStream) implements Publisher<StreamMessageSpec> {
        @Override
        public StreamMessageSpec prepare(String subject, Headers headers, Message<?> message) {
            StreamMessageSpec spec =
                    jetStream.to(subject).payload(message.getPayload()).headers(headers);
            spec.intercept();
            return spec;
        }

        @Override
        public void publish(StreamMessageSpec prepared, String subject, Message<?> message) {
            prepared.publish();
        }
    }

    private record ToSubscribers(NatsOperations nats) implements Publisher<MessageSpec> {
        @Override
        public MessageSpec prepare(String subject, Headers headers, Message<?> message) {
            MessageSpec spec = nats.to(subject).payload(message.getPayload()).headers(headers);
            if (message.getHeaders().get(NatsHeaders.REPLY_TO) instanceof String replyTo) {
                spec.replyTo(replyTo);
            }
            spec.intercept();
            return spec;
        }

        @Override
        public void publish(MessageSpec prepared, String subject, Message<?> message) {
            prepared.publish();
        }
    }
}
