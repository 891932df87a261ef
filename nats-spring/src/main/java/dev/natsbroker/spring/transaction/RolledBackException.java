package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.NatsException;
import org.apiguardian.api.API;

/**
 * The failure of a listener that has returned normally although its transaction did not commit.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class RolledBackException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception for the listener with this id. */
    public RolledBackException(String listenerId) {
        super(
                "Listener '" + listenerId
                        + "' has returned normally, but its transaction was rolled back, so the message"
                        + " is not acknowledged. To drop a message, throw an exception for which the error handler discards it",
                null);
    }
}
