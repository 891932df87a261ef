package dev.natsbroker.broker.runtime;

/**
 * Synchronizes on a monitor that a library has chosen.
 *
 * @deprecated the broker does not use it; write {@code synchronized}
 */
@Deprecated(since = "0.3.0")
public final class ForeignLock {

    private ForeignLock() {}

    /** Runs {@code action} while this thread holds the monitor of {@code owner}. */
    public static void holding(Object owner, Runnable action) {
        synchronized (owner) {
            action.run();
        }
    }
}
