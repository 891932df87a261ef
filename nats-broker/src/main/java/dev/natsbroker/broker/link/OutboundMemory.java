package dev.natsbroker.broker.link;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;

/**
 * Limits the total memory of pending bytes for all clients of a broker. Each client may have up to {@code max_pending} pending, so many slow
 * clients could exhaust the memory and take healthy clients down with them. Before that happens, the slow clients are closed, largest backlog
 * first.
 *
 * <p>Routes, gateways and uplinks may use half of the limit together, and then their senders {@linkplain WaitRule pause}. They are closed for
 * memory only if what cannot pause, or has been read already, brings the total close to the end of direct memory.
 *
 * <p>Leaf nodes are counted apart, so that a slow one pauses nobody for a route, and a full route closes no healthy one. Together they are sure
 * of half of the limit too, and may use the rest while nobody else does. Beyond that they are closed, largest backlog first.
 *
 * <p>Thread-safe; each loop has its own counter, without a lock or a shared cache line.
 */
final class OutboundMemory {
    /** The distance between counters, in array elements: two cache lines. */
    private static final int SPACING = 16;

    private final AtomicLongArray byLoop;
    private final AtomicLong ofServers = new AtomicLong();
    private final AtomicLong ofLeafNodes = new AtomicLong();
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
        if (isLeafNode(link)) {
            ofLeafNodes.addAndGet(bytes - before);
        } else if (link.backlog().leadsToServer()) {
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

    private static boolean isLeafNode(OutboundLink link) {
        return link.backlog().role() == LinkRole.LEAF_NODE;
    }

    private long ofClients() {
        long held = 0;
        for (int place = 0; place < byLoop.length(); place += SPACING) {
            held += byLoop.get(place);
        }
        return held;
    }

    /** The memory that routes, gateways and uplinks may use before their senders pause, and that leaf nodes are sure of. */
    long serversMax() {
        return max / 2;
    }

    /** What is left of that; negative if it is exceeded. */
    long roomForServers() {
        return serversMax() - ofServers.get();
    }

    /** The same for leaf nodes. */
    long roomForLeafNodes() {
        return serversMax() - ofLeafNodes.get();
    }

    private long ofLinks() {
        return ofServers.get() + ofLeafNodes.get();
    }

    /** What links have beyond their part does not count, or it would close healthy clients. */
    private long held() {
        return ofClients() + Math.min(ofLinks(), serversMax());
    }

    private long excessOfLeafNodes() {
        long beyondTheirPart = -roomForLeafNodes();
        return beyondTheirPart <= 0 ? 0 : Math.min(beyondTheirPart, ofClients() + ofLinks() - max);
    }

    private boolean isExhausted() {
        return ofLinks() > serversMax() && ofClients() + ofLinks() > max / 2 * 3;
    }

    /** Whether the limit is exceeded. */
    boolean isScarce() {
        return held() > max || excessOfLeafNodes() > 0 || isExhausted();
    }

    /** Closes the peers with the largest backlogs, until usage is below the limit that was exceeded. Any thread. */
    void relieve() {
        if (!leaving.compareAndSet(0, 1)) {
            return; // another thread is handling it, or the selected connections are still closing
        }
        try {
            long ofLeaves = excessOfLeafNodes();
            if (ofLeaves > 0) {
                closeLargest(OutboundMemory::isLeafNode, ofLeaves);
            } else if (isExhausted()) {
                closeLargest(link -> true, ofClients() + ofLinks() - max);
            } else {
                closeLargest(link -> !link.backlog().leadsToServer(), held() - max / 4 * 3);
            }
        } finally {
            leaving.decrementAndGet();
        }
    }

    /** Backlogs change while they are sorted, so each is read once. */
    private record Candidate(OutboundLink link, long bytes) {}

    private void closeLargest(Predicate<OutboundLink> mayClose, long bytes) {
        List<Candidate> slowest = waiting.stream()
                .filter(mayClose)
                .map(link -> new Candidate(link, link.heldBytes()))
                .sorted(Comparator.comparingLong(Candidate::bytes).reversed())
                .toList();
        long excess = bytes;
        for (int i = 0; i < slowest.size() && excess > 0; i++) {
            OutboundLink link = slowest.get(i).link();
            excess -= slowest.get(i).bytes();
            leaving.incrementAndGet();
            boolean isTold = link.loop().tryExecute(() -> {
                link.backlog().cutOffForMemory();
                leaving.decrementAndGet();
            });
            if (!isTold) {
                leaving.decrementAndGet();
            }
        }
    }
}
