package dev.natsbroker.broker.link;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The readers of streams that wait for one client. Any thread may add one, and the client's event loop wakes them.
 *
 * <p>Messages that cannot wait may keep a client behind for good. So the readers also get a turn once the client has read all that was pending when
 * they began to wait. What is pending then is not theirs, and does not count against them until it has been sent.
 */
final class WaitingReaders {
    private final Queue<Runnable> inOrder = new ConcurrentLinkedQueue<>();
    private final Set<Runnable> known = ConcurrentHashMap.newKeySet();

    /** The client's count of sent bytes at which the readers get a turn; 0 while none waits. */
    private long sentAtTurn;

    private long sentAtEndOfTurn;
    private volatile long bytesOfOthers;

    void add(Runnable onRoom) {
        if (known.add(onRoom)) {
            inOrder.add(onRoom);
        }
    }

    /** What was pending at the beginning of the readers' turn; 0 outside of one. */
    long bytesOfOthers() {
        return bytesOfOthers;
    }

    /** Called after each flush, and at the end of the connection. */
    void wakeIfDue(Backlog client) {
        if (bytesOfOthers > 0 && !client.hasEnded() && client.sentBytes() >= sentAtEndOfTurn) {
            bytesOfOthers = 0;
        }
        if (inOrder.isEmpty()) {
            return;
        }
        if (WaitRule.resumesReaders(client)) {
            wake();
        } else if (sentAtTurn == 0) {
            sentAtTurn = client.sentBytes() + client.pendingBytes();
        } else if (client.sentBytes() >= sentAtTurn) {
            bytesOfOthers = client.pendingBytes() + client.inTransitBytes();
            sentAtEndOfTurn = client.sentBytes() + bytesOfOthers;
            wake();
        }
    }

    /** Readers come back in the order in which they are woken, so without the rotation the first ones would always take all the room. */
    private void wake() {
        sentAtTurn = 0;
        List<Runnable> woken = new ArrayList<>();
        for (Runnable onRoom = inOrder.poll(); onRoom != null; onRoom = inOrder.poll()) {
            known.remove(onRoom);
            woken.add(onRoom);
        }
        Collections.rotate(woken, -1);
        woken.forEach(Runnable::run);
    }
}
