package dev.natsbroker.spring.core;

import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.PayloadClasses;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.time.Duration;
import java.time.Instant;

/**
 * Header names: those sent on the wire, and those that expose message metadata to listeners.
 *
 * @since 0.1.0
 */
public final class NatsHeaders {
    /** Media type of the payload, on the wire. */
    public static final String CONTENT_TYPE = "Content-Type";

    /**
     * Name of the payload's class without its package, on the wire. It is sent with every object that has a content type, except for CloudEvents.
     *
     * @since 0.6.0
     */
    public static final String PAYLOAD_CLASS = PayloadClasses.HEADER;

    /** Description of an error reply, on the wire (ADR-32). */
    public static final String SERVICE_ERROR = "Nats-Service-Error";

    /** Code of an error reply, on the wire (ADR-32). */
    public static final String SERVICE_ERROR_CODE = "Nats-Service-Error-Code";

    /** Marks the empty reply of a listener method that has returned null. */
    public static final String NO_VALUE = "Nats-No-Value";

    /** Who published the message, as JSON; see {@link Sender}. */
    public static final String REQUEST_INFO = "Nats-Request-Info";

    /** Subject of a dead letter's original message. */
    public static final String DEAD_LETTER_SUBJECT = "Nats-Dead-Letter-Subject";

    /** Stream of a dead letter's original message. */
    public static final String DEAD_LETTER_STREAM = "Nats-Dead-Letter-Stream";

    /**
     * JetStream domain of that stream, if it has one.
     *
     * @since 0.5.0
     */
    public static final String DEAD_LETTER_DOMAIN = "Nats-Dead-Letter-Domain";

    /** Stream sequence of a dead letter's original message. */
    public static final String DEAD_LETTER_SEQUENCE = "Nats-Dead-Letter-Sequence";

    /** Consumer that gave up on a dead letter. */
    public static final String DEAD_LETTER_CONSUMER = "Nats-Dead-Letter-Consumer";

    /** How many times a dead letter had been delivered. */
    public static final String DEAD_LETTER_DELIVERIES = "Nats-Dead-Letter-Deliveries";

    /** Class name of the exception that caused the message to be dead-lettered. */
    public static final String DEAD_LETTER_CAUSE = "Nats-Dead-Letter-Cause";

    /** Message of the exception that caused the message to be dead-lettered, followed by its root cause if that is another exception. */
    public static final String DEAD_LETTER_MESSAGE = "Nats-Dead-Letter-Message";

    /** The {@code Nats-Msg-Id} of the message that became a dead letter, if it had one. */
    public static final String DEAD_LETTER_MSG_ID = "Nats-Dead-Letter-Msg-Id";

    /** Part number and total, e.g. {@code 2/3}, of a dead letter that is too large for one message. */
    public static final String DEAD_LETTER_PART = "Nats-Dead-Letter-Part";

    /** Names of the original headers that were omitted from a dead letter for lack of space. */
    public static final String DEAD_LETTER_LEFT_OUT = "Nats-Dead-Letter-Left-Out";

    /**
     * The key of a message, which may be any text: set it on a message to publish, and read it from a received one. On the wire it is the header
     * {@code Nats-Msg-Key}, percent-encoded.
     *
     * @since 0.5.0
     */
    public static final String MESSAGE_KEY = MessageKeys.TEXT_HEADER;

    /** Subject of a received message, for {@code @Header} arguments; never sent on the wire. */
    public static final String SUBJECT = "nats_subject";

    /** Reply subject of a received message, for {@code @Header} arguments; never sent on the wire. */
    public static final String REPLY_TO = "nats_replyTo";

    /** Stream of a received message, for {@code @Header} arguments; never sent on the wire. */
    public static final String STREAM = "nats_stream";

    /** Consumer of a received message, for {@code @Header} arguments; never sent on the wire. */
    public static final String CONSUMER = "nats_consumer";

    /** Stream sequence (long) of a received message, for {@code @Header} arguments; never sent on the wire. */
    public static final String STREAM_SEQUENCE = "nats_streamSequence";

    /** Delivery count (long, from 1) of a received message, for {@code @Header} arguments; never sent on the wire. */
    public static final String DELIVERY = "nats_delivery";

    /** Time (java.time.ZonedDateTime) at which the stream stored a message, for {@code @Header} arguments; never sent on the wire. */
    public static final String TIMESTAMP = "nats_timestamp";

    /** Bucket of a change, for {@code @Header} arguments; never sent on the wire. */
    public static final String BUCKET = "nats_bucket";

    /** Key of a change in a bucket, for {@code @Header} arguments; never sent on the wire. */
    public static final String KEY = "nats_key";

    /** Revision (long) of a change, for {@code @Header} arguments; never sent on the wire. */
    public static final String REVISION = "nats_revision";

    /** Operation (io.nats.client.api.KeyValueOperation) of a change, for {@code @Header} arguments; never sent on the wire. */
    public static final String OPERATION = "nats_operation";

    /** The client library's original message (io.nats.client.Message); never sent on the wire. */
    public static final String NATIVE_MESSAGE = "nats_message";

    /**
     * Acknowledgement (dev.natsbroker.spring.listener.jetstream.Ack) of a received message, for Spring Cloud Stream functions that acknowledge
     * manually; never sent on the wire.
     */
    public static final String ACK = "nats_ack";

    static final String DELAY = "@delay ";

    private NatsHeaders() {}

    /**
     * New headers that do what {@link StreamMessageSpec#deliverAt(Instant)} does, for example for the outbox.
     *
     * @since 0.7.0
     */
    public static Headers deliverAt(Instant time) {
        return new Headers().put(NatsJetStreamConstants.NATS_SCHEDULE_HDR, DELAY + time);
    }

    /**
     * New headers that do what {@link StreamMessageSpec#deliverAfter} does.
     *
     * @since 0.7.0
     */
    public static Headers deliverAfter(Duration delay) {
        return new Headers().put(NatsJetStreamConstants.NATS_SCHEDULE_HDR, DELAY + delay.toMillis() + "ms");
    }
}
