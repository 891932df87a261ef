package dev.natsbroker.spring.observation;

import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import io.nats.client.impl.Headers;

/**
 * Observation context for a message being sent. The trace context is injected into the headers.
 *
 * @since 0.1.0
 */
public final class SendContext extends SenderContext<Headers> {
    private final NatsObservation observation;
    private final String connection;
    private final String subject;
    private final String template;

    /** Creates the context for a message with the given {@code headers}, to which tracing adds its own. */
    public SendContext(
            NatsObservation observation, String connection, String subject, String template, Headers headers) {
        super(TraceHeaders::put, observation == NatsObservation.REQUEST ? Kind.CLIENT : Kind.PRODUCER);
        setCarrier(headers);
        setRemoteServiceName("nats");
        this.observation = observation;
        this.connection = connection;
        this.subject = subject;
        this.template = template;
    }

    /** Publish or request. */
    public NatsObservation getObservationKind() {
        return observation;
    }

    /** Name of the connection. */
    public String getConnection() {
        return connection;
    }

    /** The subject. */
    public String getSubject() {
        return subject;
    }

    /** The pattern that the subject was expanded from; see {@link NatsObservation.LowCardinalityKey#DESTINATION_TEMPLATE}. */
    public String getTemplate() {
        return template;
    }
}
