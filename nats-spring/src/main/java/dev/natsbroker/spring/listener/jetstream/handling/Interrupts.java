package dev.natsbroker.spring.listener.jetstream.handling;

import org.jspecify.annotations.Nullable;

/** Code that is interrupted often restores the thread's flag, or logs, and returns as if it had finished. */
public final class Interrupts {
    private Interrupts() {}

    /** The message or the batch of a call. */
    public interface Target {
        /** Whether a stop has interrupted the call. */
        boolean isInterrupted();
    }

    /**
     * Whether the call on this thread was interrupted, by a stop or by other code.
     *
     * @param target null outside of a container
     */
    public static boolean hasHit(@Nullable Target target) {
        return Thread.currentThread().isInterrupted() || (target != null && target.isInterrupted());
    }

    /** Fails a call that was interrupted, and clears the thread's flag. */
    public static void check(@Nullable Target target) throws InterruptedException {
        if (hasHit(target)) {
            Thread.interrupted();
            throw failure();
        }
    }

    public static InterruptedException failure() {
        return new InterruptedException("The listener's method was interrupted, so it may not have finished");
    }
}
