package dev.natsbroker.spring.service;

import dev.natsbroker.spring.listener.method.ListenerReflectiveProcessor;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.core.annotation.AliasFor;

/**
 * Marks a method of a {@link NatsService} as an endpoint that handles requests. Arguments and return values are as for {@code @Subscribe}: a
 * failure sends an error reply, and null an empty one.
 *
 * <p>All attributes support <code>${…}</code> placeholders and <code>#{…}</code> SpEL expressions.
 *
 * @since 0.1.0
 */
@Documented
@Reflective(ListenerReflectiveProcessor.class)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface NatsEndpoint {
    /** Alias for {@link #subject}. */
    @AliasFor("subject")
    String value() default "";

    /** The subject, appended to the service's group; may contain placeholders and wildcards. Defaults to the endpoint name. */
    @AliasFor("value")
    String subject() default "";

    /** Name of the endpoint: letters, digits, {@code -} and {@code _}. Defaults to the method name. */
    String name() default "";

    /** The queue group; defaults to the service's. */
    String queue() default "";

    /** Metadata as {@code key=value} pairs, exposed through discovery. */
    String[] metadata() default {};

    /** Schema of requests, e.g. a JSON schema or its URL; discovery shows it as metadata {@code request_schema}. */
    String requestSchema() default "";

    /** Schema of replies; discovery shows it as metadata {@code response_schema}. */
    String responseSchema() default "";

    /** Maximum number of requests processed concurrently. */
    String concurrency() default "";

    /** The bean name of the {@code Executor} that runs the method. */
    String executor() default "";

    /** The timeout for the method and its asynchronous result, e.g. {@code 5s}. */
    String timeout() default "";

    /** The bean name of a {@code NatsListenerErrorHandler}; its return value is sent as the reply. */
    String errorHandler() default "";
}
