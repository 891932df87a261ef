package dev.natsbroker.broker.link;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Limits the total memory of pending bytes for all clients of a broker. Each client may have up to {@code max_pending} pending, so many slow
 * clients could exhaust the memory and take healthy clients down with them. Before that happens, the slow clients are closed, largest backlog
 * first.
 *
 * <p>Thread-safe; each loop has its own counter, without a lock or a shared cache line.
 */
final class OutboundMemory {
    /** The distance between counters, in array elements: two cache lines. */
    private static final int SPACING = 16;

    private final AtomicLongArray byLoop;
    private final long max;
    /** The links with pending bytes. */
    private final Set<OutboundLink> waiting = ConcurrentHashMap.newKeySet();

    private final AtomicInteger leaving = new AtomicInteger();

    /** @param max the limit, which may be exceeded only briefly */
    OutboundMemory(int loops, long max) {
        this.byLoop = new AtomicLongArray(loops * SPACING);
        this.max = max;
    }

    /** Records that {@code link} now has {@code bytes} pending. Called on the link's loop. */
    void changed(OutboundLink link, long before, long bytes) {
        int place = link.loop().index() * SPACING;
        byLoop.lazySet(place, byLoop.getPlain(place) + bytes - before);
        if (before == 0 && bytes > 0) {
            waiting.add(link);
        } else if (before > 0 && bytes == 0) {
            waiting.remove(link);
        }
    }

    private long held() {
        long held = 0;
        for (int place = 0; place < byLoop.length(); place += SPACING) {
            held += byLoop.get(place);
        }
        return held;
    }

    /** Whether the limit is exceeded. */
    boolean isScarce() {
        return held() > max;
    }

    /** Closes the peers with the largest backlogs, until usage is down to three quarters of the limit. Any thread. */
    void relieve() {
        if (!leaving.compareAndSet(0, 1)) {
            return; // another thread is handling it, or the selected connections are still closing
        }
        long excess = held() - max / 4 * 3;
        List<OutboundLink> slowest = new ArrayList<>(waiting);
        slowest.sort(Comparator.comparingLong(OutboundLink::heldBytes).reversed());
        for (int i = 0; i < slowest.size() && excess > 0; i++) {
            OutboundLink link = slowest.get(i);
            excess -= link.heldBytes();
            leaving.incrementAndGet();
            boolean isTold = link.loop().tryExecute(() -> {
                link.backlog().cutOffForMemory();
                leaving.decrementAndGet();
            });
            if (!isTold) {
                leaving.decrementAndGet();
            }
        }
        leaving.decrementAndGet();
    }
}
