package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.answer.Deliveries;
import org.jspecify.annotations.Nullable;

/** Code that is interrupted often restores the thread's flag, or logs, and returns as if it had finished. */
public final class Interrupts {
    private Interrupts() {}

    /** Fails a call that was interrupted, also if its exception would vouch for the other messages of a batch. */
    static Link around(Link next) {
        return deliveries -> {
            try {
                next.call(deliveries);
            } catch (BatchFailureException e) {
                check(deliveries);
                throw e;
            }
            check(deliveries);
        };
    }

    /**
     * Whether the call on this thread was interrupted, by a stop or by other code.
     *
     * @param target null outside of a container
     */
    public static boolean hasHit(@Nullable Ack target) {
        return Thread.currentThread().isInterrupted()
                || (target instanceof Deliveries called && called.first().isInterrupted());
    }

    /** Fails a call that was interrupted, and clears the thread's flag. */
    public static void check(@Nullable Ack target) throws InterruptedException {
        if (hasHit(target)) {
            Thread.interrupted();
            throw failure();
        }
    }

    public static InterruptedException failure() {
        return new InterruptedException("The listener's method was interrupted, so it may not have finished");
    }
}
