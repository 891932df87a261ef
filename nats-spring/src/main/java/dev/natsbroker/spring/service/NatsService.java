package dev.natsbroker.spring.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.core.annotation.AliasFor;
import org.springframework.stereotype.Component;

/**
 * Marks a bean whose {@link NatsEndpoint} methods form a service of the NATS services protocol (ADR-32). It responds to discovery requests on
 * {@code $SRV.PING}, {@code $SRV.INFO} and {@code $SRV.STATS}, so that {@code nats micro} and every client library find it. All instances of a
 * service share the requests.
 *
 * <p>All attributes support <code>${…}</code> placeholders and <code>#{…}</code> SpEL expressions.
 *
 * @since 0.1.0
 */
@Documented
@Component
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface NatsService {
    /** Alias for {@link #name}. */
    @AliasFor("name")
    String value() default "";

    /** Name of the service: letters, digits, {@code -} and {@code _}. */
    @AliasFor("value")
    String name() default "";

    /** Version of the service, such as {@code 1.0.0} (Semantic Versioning). */
    String version();

    /** Human-readable description of the service. */
    String description() default "";

    /** Metadata as {@code key=value} pairs, exposed through discovery. */
    String[] metadata() default {};

    /** The subject prefix of all endpoints, without the trailing dot; may contain placeholders. */
    String group() default "";

    /** The default queue group of the endpoints; {@code q} if not set, as the protocol specifies, or {@code none} for no queue group. */
    String queue() default "";

    /**
     * The prefix of the discovery subjects; {@code $SRV} by default. A custom prefix serves tools in another account, whose import maps their
     * {@code $SRV.>} to it.
     */
    String discoveryPrefix() default "";

    /** The id in the listener registry; defaults to the service name. */
    String id() default "";

    /** Name of the connection. */
    String connection() default "";

    /** Whether to start automatically with the application context. */
    String autoStartup() default "";

    /** The bean name of the {@code NatsListenerContainerFactory} that supplies the defaults. */
    String containerFactory() default "";

    /** The bean name for component scanning; derived from the class name by default. */
    @AliasFor(annotation = Component.class, attribute = "value")
    String beanName() default "";
}
