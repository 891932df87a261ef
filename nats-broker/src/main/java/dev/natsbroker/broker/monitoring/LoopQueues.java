package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.link.LoopContext;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.concurrent.Executor;

/** Reads the task queue lengths of the event loops. */
public final class LoopQueues {
    private LoopQueues() {}

    /** Tasks that other threads handed to the loop and that it has not run yet. Callable from any thread. */
    public static int pendingTasks(LoopContext loop) {
        Executor executor = loop;
        return executor instanceof SingleThreadEventExecutor single ? single.pendingTasks() : 0;
    }
}
