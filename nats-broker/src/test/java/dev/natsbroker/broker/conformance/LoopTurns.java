package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets the event loops of a broker catch up before a test moves the clock. A client may see an answer, or the end of its socket, before the
 * broker has set the timer that goes with it; that timer would then count from the new time, and never be due.
 */
public final class LoopTurns {
    private LoopTurns() {}

    /** Returns when each loop has finished what it was doing, and what the others have handed to it. */
    public static void await(NatsBroker broker) {
        for (int turn = 0; turn < 2; turn++) {
            broker.view().loops().forEach(loop -> await(broker, loop));
        }
    }

    private static void await(NatsBroker broker, LoopContext loop) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        loop.tryExecute(() -> loop.executeNext(() -> turn.complete(true)));
        Thread waiting = Thread.currentThread();
        turn.thenRun(() -> LockSupport.unpark(waiting)); // ends the pause between two looks
        Await.until("a turn of event loop " + loop.index(), () -> turn.isDone() || !broker.isRunning());
    }
}
