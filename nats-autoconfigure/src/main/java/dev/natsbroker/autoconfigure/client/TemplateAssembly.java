package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.observation.ObservationSampling;
import dev.natsbroker.spring.observation.ProcessObservationConvention;
import dev.natsbroker.spring.observation.ProcessObservations;
import dev.natsbroker.spring.observation.SendObservationConvention;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;

/** Creates the templates of all connections in the same way. */
final class TemplateAssembly {
    private final PayloadConverters converters;
    private final ObservationRegistry registry;
    private final @Nullable SendObservationConvention convention;
    private final ObservationSampling sampling;
    private final SendInterceptors interceptors;
    private final Executor replyThreads;

    TemplateAssembly(
            PayloadConverters converters,
            ObservationRegistry registry,
            @Nullable SendObservationConvention convention,
            ObservationSampling sampling,
            SendInterceptors interceptors,
            Executor replyThreads) {
        this.converters = converters;
        this.registry = registry;
        this.convention = convention;
        this.sampling = sampling;
        this.interceptors = interceptors;
        this.replyThreads = replyThreads;
    }

    /** The executor on which all templates run application callbacks for replies, acknowledgements and changes. */
    Executor replyThreads() {
        return replyThreads;
    }

    NatsTemplate natsTemplate(NatsConnectionFactory connectionFactory, NatsConnectionProperties properties) {
        NatsTemplate template = new NatsTemplate(
                connectionFactory,
                converters,
                properties.getRequestTimeout(),
                observations(connectionFactory),
                replyThreads);
        template.useSendInterceptors(interceptors);
        return template;
    }

    JetStreamTemplate jetStreamTemplate(NatsConnectionFactory connectionFactory, NatsProperties.JetStream properties) {
        JetStreamTemplate template = new JetStreamTemplate(
                connectionFactory,
                converters,
                properties.getPublishTimeout(),
                observations(connectionFactory),
                replyThreads);
        template.useSendInterceptors(interceptors);
        Duration deliveryTimeout = properties.determineDeliveryTimeout();
        if (deliveryTimeout != null) {
            template.setDeliveryTimeout(deliveryTimeout);
        }
        return template;
    }

    ProcessObservations processObservations(ObjectProvider<ProcessObservationConvention> conventions) {
        return new ProcessObservations(registry, conventions.getIfUnique(), sampling);
    }

    private SendObservations observations(NatsConnectionFactory connectionFactory) {
        return new SendObservations(registry, convention, connectionFactory.getName(), sampling);
    }
}
