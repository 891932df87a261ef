package dev.natsbroker.spring.core;

import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.converter.DeclaredValue;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Fluent builder for a message to a stream; see {@link JetStreamOperations#to}. Not thread-safe.
 *
 * @since 0.1.0
 */
public interface StreamMessageSpec {
    /**
     * What the failure of a message does to the later messages with its key. Those for other streams are not affected.
     *
     * @since 0.6.0
     */
    enum OnFailure {
        /** Nothing: the message fails alone, and the later ones are stored. */
        CONTINUE,
        /** They fail too, until {@link JetStreamOperations#resumeKey} is called on the same template. */
        PAUSE_KEY
    }

    /** Sets the payload; empty by default. */
    StreamMessageSpec payload(@Nullable Object payload);

    /**
     * Sets a payload of a generic type, such as a list whose elements need their type ids in JSON.
     *
     * @since 0.10.0
     */
    default <T> StreamMessageSpec payload(T payload, ParameterizedTypeReference<T> type) {
        return payload(DeclaredValue.of(payload, type.getType()));
    }

    /** Sets a header, replacing its previous values. */
    StreamMessageSpec header(String name, String... values);

    /** Sets all given headers, or none for null. Those of a received message that instruct the server, such as its id, are left out. */
    StreamMessageSpec headers(@Nullable Headers headers);

    /**
     * Sets the key, which may be any text; null sets none. Listeners read it as {@link NatsHeaders#MESSAGE_KEY}, and can be ordered by it.
     *
     * @throws IllegalArgumentException if it takes more than 32 KiB when it is percent-encoded
     * @since 0.5.0
     */
    default StreamMessageSpec key(@Nullable String key) {
        return key == null ? this : header(MessageKeys.WIRE_HEADER, MessageKeys.encode(key));
    }

    /**
     * Chooses what a failure of this message does to its {@linkplain #key key}. Without a choice, a blocking publish and one that gets a callback at
     * once fail alone. Any other pauses the key until the application has asked a failed future for its result, at most for 5 seconds.
     *
     * @since 0.6.0
     */
    default StreamMessageSpec onFailure(OnFailure choice) {
        if (choice == OnFailure.PAUSE_KEY) {
            throw new UnsupportedOperationException(getClass().getName() + " cannot pause keys; use JetStreamTemplate");
        }
        return this;
    }

    /** Sets the message id for deduplication: within the stream's duplicate window, a second message with this id is not stored. */
    StreamMessageSpec messageId(String id);

    /** Makes the server reject the message if a different stream captures the subject. */
    StreamMessageSpec expectedStream(String stream);

    /** Makes the server reject the message unless the stream's last sequence is this one. */
    StreamMessageSpec expectedLastSequence(long sequence);

    /** Makes the server reject the message unless this is the sequence of the last message on its subject, 0 for none. */
    StreamMessageSpec expectedLastSubjectSequence(long sequence);

    /** Makes the server reject the message unless this is the sequence of the last message on {@code filter}, wildcards allowed. */
    StreamMessageSpec expectedLastSubjectSequence(String filter, long sequence);

    /** Makes the server reject the message unless the stream's last message has this id. */
    StreamMessageSpec expectedLastMessageId(String id);

    /** Sets the message's time to live, in whole seconds; requires {@code allow_msg_ttl} on the stream (ADR-43). */
    StreamMessageSpec timeToLive(Duration ttl);

    /**
     * Delays the message: consumers get it once, on its own subject, when {@code delay} has passed since it was stored. The publish fails unless the
     * server is NATS Broker, and the stream has {@code allow_msg_schedules} and keeps messages for longer than the delay.
     *
     * @since 0.7.0
     */
    default StreamMessageSpec deliverAfter(Duration delay) {
        return headers(NatsHeaders.deliverAfter(delay));
    }

    /**
     * Like {@link #deliverAfter}, until a time of the server's clock. A time in the past is due at once.
     *
     * @since 0.7.0
     */
    default StreamMessageSpec deliverAt(Instant time) {
        return headers(NatsHeaders.deliverAt(time));
    }

    /**
     * Schedules the message to be published at {@code time} to {@code target}, another subject of the same stream. The subject of this message
     * identifies the schedule: a second message on it replaces the first. The stream needs {@code allow_msg_schedules} (ADR-51).
     */
    StreamMessageSpec deliverAt(Instant time, String target);

    /**
     * Schedules the message to be published repeatedly to {@code target}.
     *
     * @param schedule {@code @every 5m}, {@code @daily} or a cron expression of six fields; see {@link #deliverAt(Instant, String)}
     */
    StreamMessageSpec deliverOnSchedule(String schedule, String target);

    /** Sets how long to wait for the publish acknowledgement, in place of the publish timeout or the delivery timeout. */
    StreamMessageSpec timeout(Duration timeout);

    /** Publishes, and waits until the server has stored the message. */
    PublishAck publish();

    /** Publishes asynchronously, and in order as {@link JetStreamOperations#publishAsync} does. */
    CompletableFuture<PublishAck> publishAsync();

    /**
     * Runs the send interceptors now, for a caller that sends the message from another thread, or more than once. Set the payload and all
     * headers first.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default void intercept() {}
}
