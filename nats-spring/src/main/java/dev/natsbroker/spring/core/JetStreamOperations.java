package dev.natsbroker.spring.core;

import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Operations for publishing to streams and fetching from consumers. The server acknowledges each message that it has stored.
 *
 * <pre>{@code
 * jetStream.publish("orders.created", order);
 * jetStream.to("orders.created").payload(order).messageId(order.id()).expectedLastSequence(41).publish();
 * jetStream.to("reminders.in").payload(text).deliverAt(tomorrow, "reminders.out").publish();
 * jetStream.atomicBatch().add("orders.a", first).add("orders.b", second).commit();
 * }</pre>
 *
 * <p>Payloads are as for {@link NatsOperations}. Methods throw {@link JetStreamException} when the server rejects a request or no stream
 * captures the subject, {@link NatsTimeoutException} on a timeout (the message may or may not have been stored:
 * publish again with the same message id), and {@link NatsConnectionException} when there is no connection. Asynchronous
 * methods complete their futures with these exceptions. Implementations are thread-safe.
 *
 * @since 0.1.0
 */
public interface JetStreamOperations {
    /** Publishes, and waits until the server has stored the message. Within its timeout it is repeated as needed, and stored once. */
    PublishAck publish(String subject, @Nullable Object payload);

    /**
     * The same as {@link #publish(String, Object)} with a {@linkplain StreamMessageSpec#key key}, or none for null.
     *
     * @since 0.6.0
     */
    default PublishAck publish(String subject, @Nullable String key, @Nullable Object payload) {
        return keyed(subject, key, payload).publish();
    }

    /**
     * Publishes asynchronously. A stream stores the messages once and in the order of their calls, also through a reconnect or a change of
     * leader, for which they wait up to the delivery timeout. {@link StreamMessageSpec#onFailure} says what becomes of the later
     * messages of a key if one fails all the same. Blocks while 4,096 messages, more for a fast stream, or
     * 64 MiB await their acknowledgements, at most for the timeout.
     */
    CompletableFuture<PublishAck> publishAsync(String subject, @Nullable Object payload);

    /**
     * The same as {@link #publishAsync(String, Object)} with a {@linkplain StreamMessageSpec#key key}, or none for null. A message that fails
     * {@linkplain StreamMessageSpec.OnFailure#CONTINUE does not affect} the later ones with its key.
     *
     * @since 0.6.0
     */
    default CompletableFuture<PublishAck> publishAsync(String subject, @Nullable String key, @Nullable Object payload) {
        return keyed(subject, key, payload)
                .onFailure(StreamMessageSpec.OnFailure.CONTINUE)
                .publishAsync();
    }

    /** Other publishers take a subject, a payload and headers, which compiles here too if the payload is a text. */
    private StreamMessageSpec keyed(String subject, @Nullable String key, @Nullable Object payload) {
        if (payload instanceof Headers) {
            throw new IllegalArgumentException(
                    "The payload for '" + subject + "' is a Headers, but the arguments are subject, key and payload;"
                            + " write to(subject).headers(headers).payload(payload)");
        }
        return to(subject).key(key).payload(payload);
    }

    /** Starts building a message with headers or options; subject and variables are as for {@link NatsOperations#to}. */
    StreamMessageSpec to(String subject, Object... variables);

    /**
     * Accepts messages with this key again, for all streams, after a failure has {@linkplain StreamMessageSpec.OnFailure#PAUSE_KEY paused} it. Those
     * that were published behind the failure before this call still fail. Does nothing if the key is not paused, and never blocks.
     *
     * @since 0.6.0
     */
    default void resumeKey(String key) {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement resumeKey; use JetStreamTemplate");
    }

    /** Starts a batch of messages that the stream stores atomically; requires {@code allow_atomic} on the stream. */
    AtomicBatch atomicBatch();

    /**
     * Fetches up to {@code maxMessages} messages from a pull consumer, or from those of this name on all partitions of the stream.
     *
     * @param maxWait how long to wait for messages, 1 s or more; returns earlier once {@code maxMessages} have arrived; 0 fetches only those
     *     that are already available
     * @return the messages, each of which must be acknowledged
     * @throws JetStreamException if there is no such stream or consumer
     */
    <T> List<ReceivedMessage<T>> fetch(
            String stream, String consumer, int maxMessages, Duration maxWait, Class<T> type);

    /**
     * Starts returning dead letters, each to the consumer that gave up on it. The server continues in the background.
     *
     * @param stream the stream that stores the dead letters
     * @throws JetStreamException if the server rejects the request, does not respond, or does not support redrive
     */
    default RedriveStatus redrive(String stream, Redrive redrive) {
        return execute(RedriveRequest.start(stream, redrive, RedriveRequest.DEFAULT_TIMEOUT));
    }

    /** Returns the progress of the last {@link #redrive} of a stream. */
    default RedriveStatus redriveStatus(String stream) {
        return execute(RedriveRequest.status(stream, RedriveRequest.DEFAULT_TIMEOUT));
    }

    /** Cancels the {@link #redrive} of a stream; the dead letters that it has not reached stay there. */
    default RedriveStatus cancelRedrive(String stream) {
        return execute(RedriveRequest.cancel(stream, RedriveRequest.DEFAULT_TIMEOUT));
    }

    /**
     * Executes a callback with direct access to the client library, e.g. to use {@code connection.jetStreamManagement()}.
     *
     * @throws JetStreamException if the server rejects a request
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
}
