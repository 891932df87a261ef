package dev.natsbroker.broker.link;

import dev.natsbroker.broker.runtime.BrokerClock;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Waits until the event loops have applied the changes that were handed to them, so that these can be reported. */
public final class LoopBarrier {
    /** In real time. A loop may itself wait for a lock of the caller, if it runs code of an application. */
    public static final int TIMEOUT_SECONDS = 10;

    /** The loop that owns the routes and gateways passes their changes on to the loops of the connections. */
    private static final int ROUNDS = 2;

    private LoopBarrier() {}

    /**
     * Returns when each loop has run the tasks that it has now, and those that they hand to other loops. Does not wait on an event loop, which
     * must not block, nor for a loop that has stopped or has no thread of its own, as in a simulation.
     *
     * @return false if a loop was still busy at the timeout
     */
    public static boolean await(List<LoopContext> loops) {
        if (loops.stream().anyMatch(LoopContext::isCurrent)) {
            return true;
        }
        long deadline = BrokerClock.system().nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        for (int round = 0; round < ROUNDS; round++) {
            for (Future<?> marker : submitMarkers(loops)) {
                if (!marker.awaitUninterruptibly(deadline - BrokerClock.system().nanoTime(), TimeUnit.NANOSECONDS)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static List<Future<?>> submitMarkers(List<LoopContext> loops) {
        List<Future<?>> markers = new ArrayList<>();
        for (LoopContext loop : loops) {
            if (loop.eventLoop() instanceof SingleThreadEventExecutor thread) {
                try {
                    markers.add(thread.submit(() -> {}));
                } catch (RejectedExecutionException stopped) {
                    // its connections are closed
                }
            }
        }
        return markers;
    }
}
