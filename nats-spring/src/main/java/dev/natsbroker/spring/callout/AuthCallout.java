package dev.natsbroker.spring.callout;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method as an auth callout service (ADR-26), which authenticates and authorizes each connecting client.
 *
 * <pre>{@code
 * @AuthCallout
 * AuthDecision decide(AuthRequest request) {
 *     return directory.knows(request.credentials().username(), request.credentials().password())
 *             ? AuthorizedUser.in("APP").allowPublish("orders.>")
 *             : AuthDecision.refuse("unknown user, or wrong password");
 * }
 * }</pre>
 *
 * The method returns an {@link AuthDecision}, or a {@code CompletionStage} or {@code Mono} of one. If it fails or exceeds
 * the server's timeout, the client is rejected. The request's signature has been verified, and the response is signed with the
 * {@link CalloutIssuer}. All instances of an application share the requests. Under a backlog, the newest request is decided first, and those
 * that the server has given up are dropped.
 *
 * <p>All attributes support <code>${…}</code> placeholders and <code>#{…}</code> SpEL expressions.
 * @since 0.2.0
 */
@Documented
@Reflective
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface AuthCallout {
    /** The bean name of the {@link CalloutIssuer} that signs responses; defaults to the unique bean of that type. */
    String issuer() default "";

    /** The queue group: each authorization request is delivered to only one instance of the group. */
    String queue() default AuthCalloutEndpoint.DEFAULT_QUEUE;

    /** The listener id in the registry; derived from the bean and method names by default. */
    String id() default "";

    /** Maximum number of authorization requests processed concurrently; 8 by default. */
    String concurrency() default "";

    /** The bean name of the {@code Executor} that runs the method, e.g. on virtual threads. */
    String executor() default "";

    /** Name of the connection; its user must be one of the auth callout users in the server configuration. */
    String connection() default "";

    /** The timeout for a decision, e.g. {@code 1s}, after which the client is rejected and the method is interrupted. */
    String timeout() default "";

    /** Whether to start automatically with the application context. */
    String autoStartup() default "";

    /** The bean name of the {@code NatsListenerContainerFactory} that supplies the defaults. */
    String containerFactory() default "";
}
