package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.protocol.CloseReason;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Counts what came from other servers and went there, over connections that have ended as well. Thread-safe. */
public final class PeerStatistics {
    /** The kinds of connections, as {@link PeerConnection#kindName} has them. */
    private static final String ROUTE = "Router";

    private static final String GATEWAY = "Gateway";
    private static final String LEAF_NODE = "Leafnode";

    private final ReentrantLock lock = new ReentrantLock();
    private final Set<PeerConnection> open = new HashSet<>();
    private PeerTraffic ended = PeerTraffic.NONE;
    private final Map<String, Long> slow = new ConcurrentHashMap<>();
    private final Map<String, Long> stale = new ConcurrentHashMap<>();

    /** Without any connections yet. */
    public PeerStatistics() {}

    void opened(PeerConnection connection) {
        lock.lock();
        try {
            open.add(connection);
        } finally {
            lock.unlock();
        }
    }

    void ended(PeerConnection connection, CloseReason reason) {
        lock.lock();
        try {
            if (open.remove(connection)) {
                ended = ended.plus(connection.traffic());
            }
        } finally {
            lock.unlock();
        }
        switch (reason) {
            case SLOW_CONSUMER_PENDING_BYTES, SLOW_CONSUMER_WRITE_DEADLINE ->
                slow.merge(connection.kindName(), 1L, Long::sum);
            case STALE_CONNECTION -> stale.merge(connection.kindName(), 1L, Long::sum);
            default -> {}
        }
    }

    /** The open connections of a kind, also those that have not logged in. */
    List<PeerConnection> open(String kind) {
        lock.lock();
        try {
            return open.stream().filter(each -> each.kindName().equals(kind)).toList();
        } finally {
            lock.unlock();
        }
    }

    /** All messages since the start. */
    public PeerTraffic traffic() {
        lock.lock();
        try {
            PeerTraffic sum = ended;
            for (PeerConnection connection : open) {
                sum = sum.plus(connection.traffic());
            }
            return sum;
        } finally {
            lock.unlock();
        }
    }

    /** The open leaf node connection with this number, or null. */
    public @Nullable PeerConnection leafNode(long id) {
        return open(LEAF_NODE).stream()
                .filter(each -> each.id() == id)
                .findAny()
                .orElse(null);
    }

    /** How many connections were cut off because the other server did not take its messages. */
    public ByKind slow() {
        return ByKind.of(slow);
    }

    /** How many connections were given up because the other server did not answer. */
    public ByKind stale() {
        return ByKind.of(stale);
    }

    /** Numbers of connections. */
    public record ByKind(long routes, long gateways, long leafNodes) {
        private static ByKind of(Map<String, Long> counts) {
            return new ByKind(
                    counts.getOrDefault(ROUTE, 0L),
                    counts.getOrDefault(GATEWAY, 0L),
                    counts.getOrDefault(LEAF_NODE, 0L));
        }

        /** All of them. */
        public long total() {
            return routes + gateways + leafNodes;
        }
    }
}
