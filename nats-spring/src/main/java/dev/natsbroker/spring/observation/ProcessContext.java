package dev.natsbroker.spring.observation;

import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.nats.client.Message;
import java.util.List;

/**
 * Observation context for a message that a listener processes. The trace context is extracted from the headers. A batch has its first message as
 * the carrier, but extracts nothing, because its messages can have different traces and baggage.
 *
 * @since 0.1.0
 */
public final class ProcessContext extends ReceiverContext<Message> {
    private final String connection;
    private final String listener;
    private final String template;
    private final Message message;
    private final List<Message> batch;

    /** Creates the context for {@code message} in the listener with this id. */
    public ProcessContext(String connection, String listener, String template, Message message) {
        this(connection, listener, template, message, List.of());
    }

    ProcessContext(String connection, String listener, String template, Message message, List<Message> batch) {
        super((carrier, key) -> batch.isEmpty() ? TraceHeaders.get(carrier.getHeaders(), key) : null, Kind.CONSUMER);
        setCarrier(message);
        setRemoteServiceName("nats");
        this.connection = connection;
        this.listener = listener;
        this.template = template;
        this.message = message;
        this.batch = batch;
    }

    /** Name of the connection. */
    public String getConnection() {
        return connection;
    }

    /** Id of the listener. */
    public String getListener() {
        return listener;
    }

    /**
     * The messages of a batch; empty if the listener takes single messages.
     *
     * @since 0.11.0
     */
    public List<Message> getBatch() {
        return batch;
    }

    /** The subject. */
    public String getSubject() {
        return message.getSubject();
    }

    /** The subject that the listener has subscribed to, wildcards included. */
    public String getTemplate() {
        return template;
    }
}
