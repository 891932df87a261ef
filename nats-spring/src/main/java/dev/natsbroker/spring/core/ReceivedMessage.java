package dev.natsbroker.spring.core;

import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A message fetched from a stream. The server redelivers it unless it is acknowledged within the consumer's ack wait. Thread-safe.
 *
 * @param <T> type of the payload
 * @since 0.1.0
 */
public final class ReceivedMessage<T> {
    private final Message message;
    private final PayloadConverters converters;
    private final Type type;
    private volatile boolean isMarked;

    ReceivedMessage(Message message, PayloadConverters converters, Type type) {
        this.message = message;
        this.converters = converters;
        this.type = type;
    }

    /**
     * The payload; it is converted on each call.
     *
     * @throws dev.natsbroker.spring.support.converter.PayloadConversionException if it cannot be converted to the target type
     */
    public T getPayload() {
        return converters.read(message, type);
    }

    /** The subject that the message was published to. */
    public String getSubject() {
        return message.getSubject();
    }

    /**
     * The key that the sender has given the message; null if it has none.
     *
     * @since 0.5.0
     */
    public @Nullable String getKey() {
        return MessageKeys.in(message.getHeaders());
    }

    /** The last value of a header; null if the message does not have it. */
    public @Nullable String getHeader(String name) {
        if (name.equals(NatsHeaders.MESSAGE_KEY)) {
            return getKey();
        }
        Headers headers = message.getHeaders();
        return headers == null ? null : headers.getLast(name);
    }

    /** Sequence in the stream, from 1. */
    public long getStreamSequence() {
        return message.metaData().streamSequence();
    }

    /** How many times the message has been delivered, from 1. */
    public long getDeliveryCount() {
        return message.metaData().deliveredCount();
    }

    /** The client library's original message. */
    public Message getMessage() {
        if (!isMarked) { // only once, because the application may change its headers
            CopiedHeaders.mark(message);
            isMarked = true;
        }
        return message;
    }

    /** Acknowledges the message without waiting for confirmation. */
    public void ack() {
        message.ack();
    }

    /**
     * Acknowledges the message and waits for the server's confirmation.
     *
     * @throws NatsTimeoutException if the server does not confirm in time: the message may be redelivered
     */
    public void ackSync(Duration timeout) {
        try {
            message.ackSync(timeout);
        } catch (TimeoutException e) {
            throw new NatsTimeoutException(
                    "Acknowledgement of message " + getStreamSequence() + " was not confirmed within "
                            + timeout.toMillis() + " ms",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsTimeoutException("Interrupted while acknowledging message " + getStreamSequence(), e);
        }
    }

    /** Negatively acknowledges the message, requesting immediate redelivery. */
    public void nak() {
        message.nak();
    }

    /** Negatively acknowledges the message, requesting redelivery after {@code delay}. */
    public void nak(Duration delay) {
        message.nakWithDelay(delay);
    }

    /** Terminates the message, so that it is not redelivered. */
    public void term() {
        message.term();
    }

    /** Signals that processing is in progress, which resets the ack wait timer. */
    public void inProgress() {
        message.inProgress();
    }
}
