package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.NatsException;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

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
        this(listenerId, problem, null);
    }

    private RolledBackException(String listenerId, String problem, @Nullable Throwable cause) {
        super("Listener '" + listenerId + "' " + problem, cause);
    }

    static RolledBackException afterCaughtError(String listenerId) {
        return new RolledBackException(
                listenerId,
                "has caught an SQL error, after which PostgreSQL rolls back the whole transaction. Avoid the error, as with"
                        + " ON CONFLICT DO NOTHING, catch it outside of the transaction or of a NESTED one, or set"
                        + " autosave=always in the JDBC URL");
    }

    static RolledBackException afterCaughtDeadlock(String listenerId) {
        return new RolledBackException(
                listenerId,
                "has caught a deadlock, after which the database has rolled back the whole transaction; let that exception"
                        + " leave the transaction. Or a statement such as TRUNCATE has committed it early; run that outside of it");
    }

    static RolledBackException withoutSavepoint(String listenerId, Throwable cause) {
        return new RolledBackException(
                listenerId,
                "does not commit, because the savepoint that would show a caught deadlock has failed: "
                        + cause.getMessage() + ". Check that the database is reachable and supports savepoints",
                cause);
    }
}
