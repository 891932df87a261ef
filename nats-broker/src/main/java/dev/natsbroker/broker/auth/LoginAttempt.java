package dev.natsbroker.broker.auth;

import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Ties the checks of a login to its connection, so that the server does no work for one that has closed. Thread-safe. */
public final class LoginAttempt {
    private volatile boolean isAbandoned;
    private volatile @Nullable Future<?> passwordCheck;

    /** The connection has closed. The result of the login may never come. */
    public void abandon() {
        isAbandoned = true;
        Future<?> check = passwordCheck;
        if (check != null) {
            check.cancel(false);
        }
    }

    /** Whether its password had to wait for a thread that hashes it. */
    public boolean hasQueuedPassword() {
        return passwordCheck != null;
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    void waitFor(Future<?> check) {
        passwordCheck = check;
        if (isAbandoned) {
            check.cancel(false);
        }
    }
}
