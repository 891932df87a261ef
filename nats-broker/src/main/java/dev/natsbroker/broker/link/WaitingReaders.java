package dev.natsbroker.broker.link;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The readers of streams that wait for one client. Thread-safe: the lock is taken only while the client is behind, and nothing is called under it.
 */
final class WaitingReaders {
    private final Set<Runnable> readers = new LinkedHashSet<>();
    private volatile boolean isEmpty = true;

    synchronized void add(Runnable onRoom) {
        readers.add(onRoom);
        isEmpty = false;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** Readers come back in the order in which they are woken, so without the rotation the first ones would always take all the room. */
    void wake() {
        List<Runnable> woken = take();
        Collections.rotate(woken, -1);
        woken.forEach(Runnable::run);
    }

    private synchronized List<Runnable> take() {
        List<Runnable> taken = new ArrayList<>(readers);
        readers.clear();
        isEmpty = true;
        return taken;
    }
}
