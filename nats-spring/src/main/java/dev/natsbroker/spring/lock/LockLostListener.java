package dev.natsbroker.spring.lock;

/**
 * Listener that is notified once for each lock lost while held. Called on a registry thread; it may block.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface LockLostListener {
    /** Called when the lock is lost; the work that it protects must stop. */
    void lockLost(String lock, long fencingToken);
}
