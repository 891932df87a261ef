package dev.natsbroker.spring.exchange;

import dev.natsbroker.spring.listener.method.ListenerReflectiveProcessor;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.core.annotation.AliasFor;

/**
 * Declares an interface method that sends a message, like {@code @HttpExchange} for HTTP. At the type level, it declares attributes
 * common to all methods, and marks the interface for {@link EnableNatsExchanges}.
 *
 * <pre>{@code
 * @NatsExchange("orders")
 * interface Orders {
 *     @NatsExchange("{id}.get")
 *     Order get(@DestinationVariable String id);
 *
 *     @NatsExchange(value = "quote", timeout = "500ms")
 *     Mono<Quote> quote(@Payload Cart cart, @Header("Priority") int priority);
 *
 *     @NatsExchange("created")
 *     void created(Order order);
 * }
 * }</pre>
 *
 * A method that returns a value sends a request, and may return the reply, a {@code CompletableFuture} or a {@code Mono}. A method that
 * returns nothing ({@code void}, {@code CompletableFuture<Void>}, {@code Mono<Void>}) publishes. Errors are those of
 * {@code NatsOperations}. A Kotlin function may suspend. A {@code Flux} or {@code Flow} gets the elements of a reply that is a list.
 *
 * <p>Arguments: {@code @DestinationVariable} for the {@code {placeholders}} of the subject, {@code @Header}, {@code @Headers}
 * (a map), and one for the payload, with or without {@code @Payload}. All attributes support <code>${…}</code>.
 * @since 0.1.0
 */
@Documented
@Reflective(ListenerReflectiveProcessor.class)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface NatsExchange {
    /** Alias for {@link #subject}. */
    @AliasFor("subject")
    String value() default "";

    /**
     * The subject. A method-level subject is appended to the type-level one, separated by a dot. {@code {name}} is a placeholder for one
     * token, a trailing {@code {*name}} for several.
     */
    @AliasFor("value")
    String subject() default "";

    /** The request timeout, e.g. {@code 500ms}; defaults to the template's. */
    String timeout() default "";

    /** Name of the connection; on the interface only. */
    String connection() default "";
}
