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
        this(
                listenerId,
                "has returned normally, but its transaction was rolled back, so the message"
                        + " is not acknowledged. To drop a message, throw an exception for which the error handler discards it");
    }

    private RolledBackException(String listenerId, String problem) {
        super("Listener '" + listenerId + "' " + problem, null);
    }

    static RolledBackException afterCaughtError(String listenerId) {
        return new RolledBackException(
                listenerId,
                "has caught an SQL error, after which PostgreSQL rolls back the whole transaction. Avoid the error, as with"
                        + " ON CONFLICT DO NOTHING, catch it outside of the transaction or of a NESTED one, or set"
                        + " autosave=always in the JDBC URL");
    }
}
