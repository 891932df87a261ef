package dev.natsbroker.spring.listener;

import java.util.concurrent.atomic.AtomicInteger;

/** One invocation of a handler. Its thread may be interrupted during the invocation, but never afterwards. */
final class HandlerRun {
    private static final int RUNNING = 0;
    private static final int INTERRUPTING = 1;
    private static final int INTERRUPTED = 2;
    private static final int ENDED = 3;

    private final Thread thread = Thread.currentThread();
    private final AtomicInteger state = new AtomicInteger();
    private volatile boolean timedOut;

    /** Interrupts the handler if it is still running. May be called by any thread. */
    void interrupt() {
        if (state.compareAndSet(RUNNING, INTERRUPTING)) {
            thread.interrupt();
            state.set(INTERRUPTED);
        }
    }

    /** Interrupts the handler because it timed out. */
    void timeOut() {
        timedOut = true;
        interrupt();
    }

    /** Called by the handler's thread when the handler has finished; returns whether it had timed out. */
    boolean endedTooLate() {
        if (state.compareAndSet(RUNNING, ENDED)) {
            return false;
        }
        while (state.get() == INTERRUPTING) {
            Thread.onSpinWait();
        }
        return timedOut;
    }
}
