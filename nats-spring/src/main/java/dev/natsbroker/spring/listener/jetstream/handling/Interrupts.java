package dev.natsbroker.spring.listener.jetstream.handling;

import org.jspecify.annotations.Nullable;

/** Code that is interrupted often restores the thread's flag, or logs, and returns as if it had finished. */
public final class Interrupts {
    private Interrupts() {}

    /**
     * Whether the call on this thread was interrupted, by a stop or by other code.
     *
     * @param delivery one that the call handles; null outside of a container
     */
    public static boolean hasHit(@Nullable Delivery delivery) {
        return Thread.currentThread().isInterrupted() || (delivery != null && delivery.isInterrupted());
    }

    /** Fails a call that was interrupted, and clears the thread's flag. */
    public static void check(@Nullable Delivery delivery) throws InterruptedException {
        if (hasHit(delivery)) {
            Thread.interrupted();
            throw failure();
        }
    }

    public static InterruptedException failure() {
        return new InterruptedException("The listener's method was interrupted, so it may not have finished");
    }
}
