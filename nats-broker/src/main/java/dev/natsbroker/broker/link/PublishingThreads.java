package dev.natsbroker.broker.link;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The threads of a broker that publish: its event loops, and others that were added. Each has a number, under which receivers keep what it
 * has for them, and its own way to the loops. Thread-safe.
 */
public final class PublishingThreads {
    private final LoopContext[] loops;
    private final List<CrossLoopDelivery> crossLoopDeliveries = new CopyOnWriteArrayList<>();
    private final ReentrantLock adding = new ReentrantLock();

    /** @param loops the contexts of the event loops by number, each once it is made */
    PublishingThreads(LoopContext[] loops) {
        this.loops = loops;
    }

    /** Adds a thread; returns its way to the loops, which knows its number. */
    CrossLoopDelivery add() {
        adding.lock();
        try {
            CrossLoopDelivery added = new CrossLoopDelivery(crossLoopDeliveries.size(), loops);
            crossLoopDeliveries.add(added);
            return added;
        } finally {
            adding.unlock();
        }
    }

    /** The way from the thread with this number to the loops. */
    CrossLoopDelivery crossLoop(int number) {
        return crossLoopDeliveries.get(number);
    }
}
