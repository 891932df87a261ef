package dev.natsbroker.app.migrate;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;

/** A failure whose message is meant for the operator. */
final class MigrationException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final int errCode;

    MigrationException(String message) {
        this(message, 0);
    }

    /** @param errCode that of the server's response, 0 if there was none */
    MigrationException(String message, int errCode) {
        super(message);
        this.errCode = errCode;
    }

    static MigrationException of(RuntimeException failure) {
        return failure instanceof MigrationException known ? known : new MigrationException(failure.toString());
    }

    boolean is(JetStreamError error) {
        return new ApiError(0, errCode, "").is(error);
    }

    /** Whether the request may or may not have taken effect, and may succeed when it is repeated. */
    boolean isTransient() {
        return errCode == 0 || is(JetStreamError.CLUSTER_NOT_AVAILABLE) || is(JetStreamError.STREAM_OFFLINE);
    }

    /** The same failure, with what follows from it. */
    MigrationException and(String consequence) {
        return new MigrationException(getMessage() + "; " + consequence, errCode);
    }
}
