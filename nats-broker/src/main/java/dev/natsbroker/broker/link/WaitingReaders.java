package dev.natsbroker.broker.link;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The readers of streams that wait for one client. Any thread may add one, and the client's event loop wakes them. */
final class WaitingReaders {
    private final Queue<Runnable> inOrder = new ConcurrentLinkedQueue<>();
    private final Set<Runnable> known = ConcurrentHashMap.newKeySet();

    void add(Runnable onRoom) {
        if (known.add(onRoom)) {
            inOrder.add(onRoom);
        }
    }

    boolean isEmpty() {
        return inOrder.isEmpty();
    }

    /** Readers come back in the order in which they are woken, so without the rotation the first ones would always take all the room. */
    void wake() {
        List<Runnable> woken = new ArrayList<>();
        for (Runnable onRoom = inOrder.poll(); onRoom != null; onRoom = inOrder.poll()) {
            known.remove(onRoom);
            woken.add(onRoom);
        }
        Collections.rotate(woken, -1);
        woken.forEach(Runnable::run);
    }
}
