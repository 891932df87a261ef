package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a listener fails to start; see the cause for the reason.
 *
 * @since 0.1.0
 */
public class ListenerStartException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final String listenerId;

    /** Creates an exception for the listener {@code listenerId} with the given {@code cause}. */
    public ListenerStartException(String listenerId, @Nullable Throwable cause) {
        super("Listener '" + listenerId + "' could not be started: " + cause, cause);
        this.listenerId = listenerId;
    }

    /** Id of the listener. */
    public String getListenerId() {
        return listenerId;
    }
}
