package dev.natsbroker.broker.link;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The publishing threads of a broker: its event loops, and other registered threads. Each has an index, under which receivers store its staged
 * output, and its own {@link CrossLoopDelivery}. Thread-safe.
 */
public final class PublishingThreads {
    private final LoopContext[] loops;
    private final List<CrossLoopDelivery> crossLoopDeliveries = new CopyOnWriteArrayList<>();
    private final Object adding = new Object();

    /** @param loops the contexts of the event loops by index, each set once it is created */
    PublishingThreads(LoopContext[] loops) {
        this.loops = loops;
    }

    /** Registers a thread; returns its cross-loop delivery, which holds its index. */
    CrossLoopDelivery add() {
        synchronized (adding) {
            CrossLoopDelivery added = new CrossLoopDelivery(crossLoopDeliveries.size(), loops);
            crossLoopDeliveries.add(added);
            return added;
        }
    }

    /** The cross-loop delivery of the thread with this index. */
    CrossLoopDelivery crossLoop(int number) {
        return crossLoopDeliveries.get(number);
    }
}
