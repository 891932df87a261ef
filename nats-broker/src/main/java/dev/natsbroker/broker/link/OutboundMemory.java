package dev.natsbroker.broker.link;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Limits the total memory of pending bytes for all clients of a broker. Each client may have up to {@code max_pending} pending, so many slow
 * clients could exhaust the memory and take healthy clients down with them. Before that happens, the slow clients are closed, largest backlog
 * first.
 *
 * <p>Links to other servers may use half of the limit together, and then their senders pause. They are closed for memory only if what cannot
 * pause, or has been read already, brings the total close to the end of direct memory.
 *
 * <p>Thread-safe; each loop has its own counter, without a lock or a shared cache line.
 */
final class OutboundMemory {
    /** The distance between counters, in array elements: two cache lines. */
    private static final int SPACING = 16;

    private final AtomicLongArray byLoop;
    private final AtomicLong ofServers = new AtomicLong();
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
        if (link.backlog().leadsToServer()) {
            ofServers.addAndGet(bytes - before);
        } else {
            int place = link.loop().index() * SPACING;
            byLoop.lazySet(place, byLoop.getPlain(place) + bytes - before);
        }
        if (before == 0 && bytes > 0) {
            waiting.add(link);
        } else if (before > 0 && bytes == 0) {
            waiting.remove(link);
        }
    }

    private long ofClients() {
        long held = 0;
        for (int place = 0; place < byLoop.length(); place += SPACING) {
            held += byLoop.get(place);
        }
        return held;
    }

    /** The memory that all links to other servers may use before their senders pause. */
    long serversMax() {
        return max / 2;
    }

    /** What is left of that; negative if it is exceeded. */
    long roomForServers() {
        return serversMax() - ofServers.get();
    }

    /** What servers have beyond their part does not count, or it would close healthy clients. */
    private long held() {
        return ofClients() + Math.min(ofServers.get(), serversMax());
    }

    private boolean isExhausted() {
        return roomForServers() < 0 && ofClients() + ofServers.get() > max / 2 * 3;
    }

    /** Whether the limit is exceeded. */
    boolean isScarce() {
        return held() > max || isExhausted();
    }

    /** Closes the peers with the largest backlogs, until usage is well below the limit that was exceeded. Any thread. */
    void relieve() {
        if (!leaving.compareAndSet(0, 1)) {
            return; // another thread is handling it, or the selected connections are still closing
        }
        boolean includesServers = isExhausted();
        long excess = includesServers ? ofClients() + ofServers.get() - max : held() - max / 4 * 3;
        List<OutboundLink> slowest = new ArrayList<>(waiting);
        slowest.removeIf(link -> !includesServers && link.backlog().leadsToServer());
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
