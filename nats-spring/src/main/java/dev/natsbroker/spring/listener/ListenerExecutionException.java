package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.listener.method.InvalidMessageException;

/**
 * Thrown when a listener fails to process a message. The cause is the method's exception or an {@link InvalidMessageException}.
 *
 * @since 0.1.0
 */
public class ListenerExecutionException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final String listenerId;
    private final Throwable failure;

    /** Creates an exception for a failure of the listener {@code listenerId} on a message with this subject. */
    public ListenerExecutionException(String listenerId, String subject, Throwable failure) {
        super("Listener '" + listenerId + "' failed on a message on '" + subject + "': " + failure, failure);
        this.listenerId = listenerId;
        this.failure = failure;
    }

    /** Id of the listener. */
    public String getListenerId() {
        return listenerId;
    }

    /** The method's exception, or the reason why it was not invoked; the same as {@link #getCause()}, but never null. */
    public Throwable getFailure() {
        return failure;
    }

    /** Whether the message could not be converted to the method's arguments, and will therefore always fail. */
    public boolean isInvalidMessage() {
        return failure instanceof InvalidMessageException;
    }
}
