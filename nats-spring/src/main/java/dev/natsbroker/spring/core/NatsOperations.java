package dev.natsbroker.spring.core;

import java.util.concurrent.CompletableFuture;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Publish and request operations on core NATS. Messages are delivered at most once, to the current subscribers.
 *
 * <pre>{@code
 * nats.publish("orders.created", order);
 * Quote quote = nats.request("quotes.get", query, Quote.class);
 * nats.to("orders.{customer}.created", customerId).payload(order).header("Priority", "high").publish();
 * }</pre>
 *
 * <p>A payload is any value that the converters support, or a Spring {@code Message} whose headers are sent too. Methods throw
 * {@link NatsConnectionException} if there is no connection in time or it was closed, {@link IllegalArgumentException} for a
 * subject or header that cannot be sent, {@code PayloadConversionException} for a value that cannot be written, and
 * {@code PayloadTooLargeException} for one that exceeds the server's maximum payload. Implementations are thread-safe.
 *
 * @since 0.1.0
 */
public interface NatsOperations {
    /** Publishes a message. Returns as soon as the client library has accepted it; there is no acknowledgement. */
    void publish(String subject, @Nullable Object payload);

    /**
     * Publishes a request and waits for its reply, up to the default timeout.
     *
     * @throws NoRespondersException if the subject has no subscribers
     * @throws NatsTimeoutException if no reply arrives in time
     * @throws RemoteErrorException if the reply is an error (ADR-32)
     */
    <T> T request(String subject, @Nullable Object payload, Class<T> replyType);

    /** Sends a request asynchronously. The future completes with the reply, or with one of the exceptions of {@link #request}. */
    <T> CompletableFuture<T> requestAsync(String subject, @Nullable Object payload, Class<T> replyType);

    /**
     * Starts building a message with headers or options.
     *
     * @param subject subject, in which each {@code {name}} is a placeholder for one token
     * @param variables values for the placeholders, in order
     * @throws IllegalArgumentException if the number of values does not match the placeholders, or a value is not a single token
     */
    MessageSpec to(String subject, Object... variables);

    /**
     * Executes a callback with direct access to the client library.
     *
     * @throws NatsException if the callback fails with a checked exception
     */
    <T extends @Nullable Object> T execute(ConnectionCallback<T> action);

    /**
     * Whether messages pass send interceptors.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default boolean hasSendInterceptors() {
        return false;
    }

    /**
     * Like {@link #to}, for a subject in which braces are no placeholders, as in {@link #publish}.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default MessageSpec toLiteral(String subject) {
        return to(subject);
    }
}
