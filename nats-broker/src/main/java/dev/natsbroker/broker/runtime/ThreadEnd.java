package dev.natsbroker.broker.runtime;

/** Waits for a thread to terminate after it was asked to stop. */
public final class ThreadEnd {
    private ThreadEnd() {}

    /** Waits uninterruptibly and without timeout; the interrupt status is preserved for the caller. */
    public static void await(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
