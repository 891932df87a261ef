package dev.natsbroker.spring.core;

import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.converter.DeclaredValue;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Fluent builder for a message; see {@link NatsOperations#to}. Not thread-safe.
 *
 * @since 0.1.0
 */
public interface MessageSpec {
    /** Sets the payload; empty by default. */
    MessageSpec payload(@Nullable Object payload);

    /**
     * Sets a payload of a generic type, such as a list whose elements need their type ids in JSON.
     *
     * @since 0.10.0
     */
    default <T> MessageSpec payload(T payload, ParameterizedTypeReference<T> type) {
        return payload(DeclaredValue.of(payload, type.getType()));
    }

    /**
     * Sets a header, replacing its previous values.
     *
     * @throws IllegalArgumentException if the header is not valid in NATS: values must be ASCII without line breaks (ADR-4)
     */
    MessageSpec header(String name, String... values);

    /** Sets all given headers, or none for null. Those of a received message that instruct the server, such as its id, are left out. */
    MessageSpec headers(@Nullable Headers headers);

    /**
     * Sets the key, which may be any text; null sets none. Listeners read it as {@link NatsHeaders#MESSAGE_KEY}, and can be ordered by it.
     *
     * @throws IllegalArgumentException if it takes more than 32 KiB when it is percent-encoded
     * @since 0.5.0
     */
    default MessageSpec key(@Nullable String key) {
        return key == null ? this : header(MessageKeys.WIRE_HEADER, MessageKeys.encode(key));
    }

    /** Sets the reply subject. Only for {@link #publish}; requests use their own inbox. */
    MessageSpec replyTo(String subject);

    /** Sets how long a request waits for its reply. */
    MessageSpec timeout(Duration timeout);

    /** Publishes the message. */
    void publish();

    /** Sends a request and returns the raw reply; an error reply (ADR-32) is returned like any other. */
    Message request();

    /** Sends a request; see {@link NatsOperations#request}. */
    <T> T request(Class<T> replyType);

    /** Sends a request; see {@link NatsOperations#request}. */
    <T> T request(ParameterizedTypeReference<T> replyType);

    /** Sends a request asynchronously; see {@link NatsOperations#requestAsync}. */
    <T> CompletableFuture<T> requestAsync(Class<T> replyType);

    /** Sends a request asynchronously; see {@link NatsOperations#requestAsync}. */
    <T> CompletableFuture<T> requestAsync(ParameterizedTypeReference<T> replyType);

    /**
     * Sends a request and collects multiple replies.
     *
     * @return the replies in order of arrival; empty if none arrived in time
     * @throws NoRespondersException if the subject has no subscribers
     * @throws RemoteErrorException if one of the replies is an error
     */
    <T> List<T> requestMany(RequestMany limits, Class<T> replyType);

    /**
     * Runs the send interceptors now, for a caller that sends the message from another thread, or more than once. Set the payload and all
     * headers first.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default void intercept() {}
}
