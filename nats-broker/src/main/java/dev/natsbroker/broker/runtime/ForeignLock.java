package dev.natsbroker.broker.runtime;

/** Takes a lock that a library has chosen. Nothing of the broker's own is guarded by a monitor. */
public final class ForeignLock {

    private ForeignLock() {}

    /** Runs {@code action} while this thread holds the monitor of {@code owner}. */
    public static void holding(Object owner, Runnable action) {
        synchronized (owner) {
            action.run();
        }
    }
}
