package dev.natsbroker.spring.annotation;

import dev.natsbroker.spring.listener.jetstream.StartupFailurePolicy;
import dev.natsbroker.spring.listener.method.ListenerReflectiveProcessor;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method as a listener for the current values of a bucket and all later changes, delivered one at a time and in order. Each instance
 * of the application sees every change. The watch resumes where it left off after a connection loss or broker outage.
 *
 * <p>Arguments: the value as for {@link Subscribe}, {@code BucketEntry<T>} with key, revision, time and operation,
 * {@code @DestinationVariable} for placeholders of the key pattern, and {@code @Header} with {@code NatsHeaders.KEY}, {@code BUCKET},
 * {@code REVISION} or {@code OPERATION}. With {@link #deletes} the value may be absent: declare a {@code BucketEntry}, or
 * {@code @Payload(required = false)}.
 *
 * <p>String attributes support <code>${…}</code> placeholders and <code>#{…}</code> SpEL expressions.
 *
 * @since 0.1.0
 */
@Documented
@Reflective(ListenerReflectiveProcessor.class)
@Repeatable(KeyValueListeners.class)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface KeyValueListener {
    /** Name of the bucket. */
    String bucket() default "";

    /** Key patterns, which may contain wildcards and {@code {name}} placeholders; empty for all keys. */
    String[] keys() default {};

    /** Whether to deliver only updates, skipping the values that exist at startup. */
    boolean updatesOnly() default false;

    /** Whether to deliver the retained history of each key at startup, rather than only its latest value. */
    boolean history() default false;

    /** Whether removals are delivered too. */
    boolean deletes() default false;

    /** Whether entries are delivered without their values. */
    boolean metadataOnly() default false;

    /** The method's timeout, e.g. {@code 5s}, after which it is interrupted and treated as failed. */
    String timeout() default "";

    /** The bean name of a {@code NatsListenerErrorHandler}; its return value is ignored. */
    String errorHandler() default "";

    /** What happens when the bucket cannot be watched, e.g. because it is missing. */
    StartupFailurePolicy startupFailurePolicy() default StartupFailurePolicy.RETRY;

    /** Interval between attempts to start the watch. */
    String retryInterval() default "";

    /** The listener id in the registry; derived from the bean and method names by default. */
    String id() default "";

    /** Name of the connection. */
    String connection() default "";

    /** Whether to start automatically with the application context. */
    String autoStartup() default "";

    /** The bean name of the {@code NatsListenerContainerFactory} that supplies the defaults. */
    String containerFactory() default "";
}
