package dev.natsbroker.spring.listener;

import org.jspecify.annotations.Nullable;
import org.springframework.messaging.Message;

/**
 * Error handler for messages whose handler failed, or that could not be converted to its arguments. Called on the thread that ran the handler,
 * or on the one that completed its result. Implementations are thread-safe.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface NatsListenerErrorHandler {
    /**
     * Handles a failure. Throwing any exception, including the failure itself, marks it as unhandled: it is logged, and a waiting requester
     * receives an error reply.
     *
     * @param message the received message
     * @param failure the failure; see {@link ListenerExecutionException#getFailure()}
     * @return the reply for a waiting requester, or null to send an error reply
     */
    @Nullable
    Object handleError(Message<?> message, ListenerExecutionException failure) throws Exception;
}
