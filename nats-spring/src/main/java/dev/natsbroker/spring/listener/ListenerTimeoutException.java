package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsException;
import java.time.Duration;

/**
 * Thrown when a handler exceeded its listener's timeout and was interrupted.
 *
 * @since 0.1.0
 */
public class ListenerTimeoutException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception for a handler of the listener {@code listenerId} that took longer than {@code timeout}. */
    public ListenerTimeoutException(String listenerId, Duration timeout) {
        super("Listener '" + listenerId + "' did not handle a message within " + timeout.toMillis()
                + " ms and was interrupted; raise its timeout if it may take longer");
    }
}
