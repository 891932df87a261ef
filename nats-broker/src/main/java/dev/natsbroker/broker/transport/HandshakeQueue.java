package dev.natsbroker.broker.transport;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Starts one TLS handshake in each iteration of an event loop. When thousands of clients connect at once, an established connection then
 * waits for one key exchange instead of all. Owned by the loop.
 */
final class HandshakeQueue {
    private final Executor nextIteration;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    /** Whether a handshake has started in this iteration. */
    private boolean busy;

    /** @param nextIteration runs a task after the loop has polled its sockets again */
    HandshakeQueue(Executor nextIteration) {
        this.nextIteration = nextIteration;
    }

    /** Runs {@code start} now if it is the first in this iteration, or else after those that are waiting. */
    void add(Runnable start) {
        waiting.add(start);
        if (!busy) {
            startNext();
        }
    }

    private void startNext() {
        Runnable start = waiting.poll();
        busy = start != null;
        if (start != null) {
            nextIteration.execute(this::startNext);
            start.run();
        }
    }
}
