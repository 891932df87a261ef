package dev.natsbroker.spring.lock;

import dev.natsbroker.spring.NatsException;

/**
 * Thrown when a lock's lease expired, or another owner took the lock, while it was assumed to be held. Other processes may have run concurrently.
 *
 * @since 0.1.0
 */
public class LockLostException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final String lock;

    /** Creates an exception for the given lock and fencing token. */
    public LockLostException(String lock, long fencingToken) {
        super("Lock '" + lock + "' with fencing token " + fencingToken
                + " was lost before it was released: its lease could not be renewed in time, or it was taken away. Another"
                + " owner may have worked meanwhile; undo or check what was done since");
        this.lock = lock;
    }

    /** Name of the lock. */
    public String getLock() {
        return lock;
    }
}
