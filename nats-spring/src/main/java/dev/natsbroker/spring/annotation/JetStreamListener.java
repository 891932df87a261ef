package dev.natsbroker.spring.annotation;

import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.StartupFailurePolicy;
import dev.natsbroker.spring.listener.method.ListenerReflectiveProcessor;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.ReplayPolicy;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method as a listener for the messages of a stream, by default through a durable pull consumer that is created if missing. A message
 * is acknowledged when the method returns (or when a returned {@code CompletionStage} or {@code Mono} completes). If the method fails, the
 * message is redelivered with an increasing back-off and finally published to the dead letter subject. Without one, it stays unacknowledged.
 *
 * <p>Supports the same arguments as {@link Subscribe}, plus {@code Ack} for {@link AckMode#MANUAL}. The headers defined in {@code NatsHeaders}
 * expose the stream, consumer, sequence, delivery count and timestamp. With {@link #batch}, the argument is a {@code List} of payloads, client
 * library messages or Spring messages.
 *
 * <p>The return value is published to the {@code @SendTo} subjects before the acknowledgement. Its message id is derived from the position of
 * the message in the stream, so that a redelivery does not duplicate it.
 *
 * <p>On a class, it declares one consumer for all of the class's {@link JetStreamHandler} methods, so that its order, retries and dead letters
 * apply across several types of message.
 *
 * <p>String attributes support <code>${…}</code> placeholders and <code>#{…}</code> SpEL expressions. Unset attributes use the defaults of the
 * container factory. With Spring Boot, the properties {@code nats.jetstream.listeners.<id>.*} replace the attributes.
 *
 * @since 0.1.0
 */
@Documented
@Reflective(ListenerReflectiveProcessor.class)
@Repeatable(JetStreamListeners.class)
@Target({ElementType.METHOD, ElementType.TYPE, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface JetStreamListener {
    /** Name of the stream. Repeat the annotation to listen to several. */
    String stream() default "";

    /** Durable name of the consumer; instances that use the same name share its messages. Not for {@link DeliveryMode#ORDERED}. */
    String consumer() default "";

    /** Filter subjects, which may contain wildcards and {@code {name}} placeholders for {@code @DestinationVariable}; empty for all subjects. */
    String[] subjects() default {};

    /** How messages are delivered; {@link DeliveryMode#PULL} if not set. */
    DeliveryMode[] mode() default {};

    /** The acknowledgement mode; {@link AckMode#AUTO} if not set. */
    AckMode[] ackMode() default {};

    /** Number of threads that process messages; 1 preserves their order. */
    String concurrency() default "";

    /**
     * With {@code "key"}, messages with the same key are handled one at a time and in order, across threads, instances and retries. The key is the
     * one that the sender has stated, or else the subject. A server that cannot tell keys apart delivers all messages one at a time.
     *
     * <p>The name of a placeholder in {@link #subjects}, also if that is {@code key}, orders by the value there instead. The listener then does not
     * consume from a server that cannot guarantee this.
     */
    String orderBy() default "";

    /** On a class: the header that has the type of a message, for {@link JetStreamHandler#types}. If not set, that is the CloudEvents type. */
    String typeHeader() default "";

    /**
     * On a class: the supertype as which a payload is read to choose among the methods that have no subjects and no types. Its converter decides
     * the class, as Jackson does for an interface with {@code @JsonTypeInfo}. If not set, the class that the sender has named decides.
     */
    Class<?> payloadType() default Void.class;

    /**
     * Whether each message takes effect once: the method runs in a database transaction that also records the message, and a repeat is
     * acknowledged without a call. {@code @SendTo} results go through the outbox. Needs {@code nats.outbox.enabled}; false if not set.
     */
    String inbox() default "";

    /** Maximum number of messages that the listener holds; if not set, about as many as it handles in one second. */
    String prefetch() default "";

    /** Whether the method receives batches. */
    boolean batch() default false;

    /** Maximum batch size. */
    String batchSize() default "";

    /** Maximum time to wait for a batch to fill, e.g. {@code 200ms}. */
    String batchWait() default "";

    /** Where a new consumer starts. An existing consumer resumes from its position, but must have the same policy. */
    DeliverPolicy[] deliverPolicy() default {};

    /** Stream sequence at which a new consumer starts. */
    String startSequence() default "";

    /** Time at which a new consumer starts, e.g. {@code 2026-01-31T12:00:00Z}. */
    String startTime() default "";

    /** Time after which the server redelivers an unacknowledged message. */
    String ackWait() default "";

    /** Maximum number of unacknowledged messages across all instances. */
    String maxAckPending() default "";

    /** Maximum number of deliveries of a message; guards against messages that crash the process. */
    String maxDeliver() default "";

    /** Whether messages are delivered without their payload. */
    String headersOnly() default "";

    /** Whether messages are replayed instantly or at their original rate. */
    ReplayPolicy[] replayPolicy() default {};

    /** Queue group of a push consumer; the consumer's name if not set. */
    String deliverGroup() default "";

    /** Human-readable description of the consumer. */
    String description() default "";

    /** How the consumer is provisioned; {@link Provision#CREATE} if not set. */
    Provision[] provision() default {};

    /** Maximum number of failed attempts before a message is dead-lettered. If not set, five, or no limit without a dead letter subject. */
    String maxAttempts() default "";

    /** Delay after the first failure, e.g. {@code 1s}. */
    String retryDelay() default "";

    /** Multiplier applied to the delay after each failure. */
    String retryMultiplier() default "";

    /** Maximum retry delay. */
    String retryMaxDelay() default "";

    /** Non-retryable exceptions: the message is dead-lettered immediately, as it is when it cannot be converted to the method's arguments. */
    Class<? extends Throwable>[] terminal() default {};

    /**
     * The exceptions that mean an outage of something that all messages need; also recognized as causes. The thread calls the method with the same
     * message or batch again, after a delay that doubles from 100 ms to 30 s. This uses up no attempt and no delivery, and keeps the order.
     *
     * @since 0.11.0
     */
    Class<? extends Throwable>[] pauseOn() default {};

    /**
     * The bean name of a {@code JetStreamErrorHandler}, which replaces the retry attributes. A listener with neither uses the container
     * factory's error handler; with Spring Boot, that is the unique bean of this type.
     */
    String errorHandler() default "";

    /**
     * The dead letter subject, in which {@code {stream}}, {@code {consumer}} and {@code {subject}} are replaced. It should be captured by a
     * stream. {@code none} disables the container factory's default, and skips a message after its last attempt.
     * The server stores the dead letters if it can, and otherwise the listener.
     */
    String deadLetter() default "";

    /**
     * The {@code @SendTo} subjects, which may contain wildcards, whose results are core messages and need only a subscriber. A stream must
     * acknowledge every other result. Not with an {@link #inbox}.
     *
     * @since 0.10.0
     */
    String[] coreResults() default {};

    /** Whether in-progress acknowledgements keep resetting the ack wait while the listener holds a message; true if not set. */
    String progress() default "";

    /** The method's timeout, e.g. {@code 5s}, after which it is interrupted and treated as failed. */
    String timeout() default "";

    /** Maximum time to wait for the server to confirm an acknowledgement or a published message. */
    String confirmTimeout() default "";

    /** Maximum time to wait for running handlers when the listener stops. */
    String shutdownTimeout() default "";

    /** What happens when the listener cannot start consuming; {@link StartupFailurePolicy#RETRY} if not set. */
    StartupFailurePolicy[] startupFailurePolicy() default {};

    /** Interval between attempts to start consuming. */
    String retryInterval() default "";

    /** The listener id in the registry; derived from the bean and method names by default. */
    String id() default "";

    /** Name of the connection. */
    String connection() default "";

    /** The bean name of the {@code Executor} that runs the handlers; it must provide a thread per task. */
    String executor() default "";

    /** Whether to start automatically with the application context. */
    String autoStartup() default "";

    /** The bean name of the {@code NatsListenerContainerFactory} that supplies the defaults. */
    String containerFactory() default "";
}
