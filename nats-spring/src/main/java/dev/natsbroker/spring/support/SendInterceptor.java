package dev.natsbroker.spring.support;

import io.nats.client.impl.Headers;

/**
 * Adds headers to the messages that an application sends, such as the current tenant. Declare it as a bean; several run in their
 * {@link org.springframework.core.annotation.Order order}. Implementations must be thread-safe.
 *
 * <p>It runs once for each message, on the thread that calls the template or publisher, or that subscribes to a reactive one. It does not run
 * again when the message is resent, or leaves the outbox. It also runs for the results and replies of listeners, but not for dead letters.
 *
 * @since 0.11.0
 */
@FunctionalInterface
public interface SendInterceptor {
    /**
     * Called before a message is sent, or kept for a commit. An exception fails the send.
     *
     * @param subject the subject of the message; for a reply, the requester's inbox
     * @param headers a copy of the headers that the caller and earlier interceptors have set, which is sent in their place. So {@code put} replaces
     *     the caller's value. The send fails if the message's id or key is added, changed or removed
     */
    void intercept(String subject, Headers headers);
}
