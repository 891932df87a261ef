package dev.natsbroker.spring.annotation;

import dev.natsbroker.spring.listener.method.ListenerReflectiveProcessor;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.core.annotation.AliasFor;

/**
 * Marks a method as a listener for messages on core NATS subjects. Supported arguments:
 *
 * <ul>
 *   <li>the payload, with or without {@code @Payload}: {@code byte[]}, {@code String}, or any type that a converter (JSON) supports, including
 *       generic types and {@code Optional}; validated with {@code @Valid};
 *   <li>{@code @Header}, {@code @Headers}, including the headers defined in {@code NatsHeaders} (subject, reply subject);
 *   <li>{@code @DestinationVariable}: the token of a {@code {placeholder}} of the subject;
 *   <li>Spring's {@code Message<T>}, and the client library's {@code Message}, {@code Headers} and {@code Connection}.
 * </ul>
 *
 * <p>The return value is sent to the requester as the reply: an object, a Spring {@code Message} with headers, or a {@code CompletionStage} or
 * {@code Mono} of either; null sends an empty reply. If the message has no reply subject, the value is published to the {@code @SendTo} subjects. If
 * such a method fails, the requester receives an error reply (ADR-32); methods without a return value never reply.
 *
 * <p>All attributes support <code>${…}</code> placeholders and <code>#{…}</code> SpEL expressions. Unset attributes use the defaults of the
 * container factory.
 *
 * @since 0.1.0
 */
@Documented
@Reflective(ListenerReflectiveProcessor.class)
@Repeatable(Subscribes.class)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface Subscribe {
    /** Value for {@link #queue} that disables the container factory's default queue group. */
    String NO_QUEUE = "none";

    /** Alias for {@link #subjects}. */
    @AliasFor("subjects")
    String[] value() default {};

    /**
     * The subjects to subscribe to. Supports the wildcards {@code *} and {@code >}, {@code {name}} placeholders for one token, and a trailing
     * {@code {*name}} for all remaining tokens. Each string may be a comma-separated list.
     */
    @AliasFor("value")
    String[] subjects() default {};

    /** The queue group: each message is delivered to only one listener of the group. {@link #NO_QUEUE} means none. */
    String queue() default "";

    /** The listener id in the registry; derived from the bean and method names by default. */
    String id() default "";

    /**
     * Maximum number of messages processed concurrently; 1 preserves their order. If the method returns a {@code CompletionStage} or a
     * {@code Mono}, the message counts until that completes.
     */
    String concurrency() default "";

    /** The bean name of the {@code Executor} that runs the method, e.g. on virtual threads. */
    String executor() default "";

    /** Name of the connection. */
    String connection() default "";

    /** The timeout for the method and its asynchronous result, e.g. {@code 5s}, after which it is interrupted and treated as failed. */
    String timeout() default "";

    /** The bean name of a {@code NatsListenerErrorHandler}; its return value is sent as the reply. */
    String errorHandler() default "";

    /** Whether to start automatically with the application context. */
    String autoStartup() default "";

    /** Maximum number of pending messages in memory before the client library drops new ones; 0 for no limit. */
    String pendingMessages() default "";

    /** Maximum number of pending bytes in memory before the client library drops new messages; 0 for no limit. */
    String pendingBytes() default "";

    /** The bean name of the {@code NatsListenerContainerFactory} that supplies the defaults. */
    String containerFactory() default "";
}
