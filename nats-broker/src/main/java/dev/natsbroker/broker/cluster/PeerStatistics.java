package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.vitals.LinkLosses;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Counts the traffic to and from other servers, including that of closed connections. Thread-safe. */
public final class PeerStatistics {
    /** The connection kinds, as in {@link PeerConnection#kindName}. */
    private static final String ROUTE = "Router";

    private static final String GATEWAY = "Gateway";
    private static final String LEAF_NODE = "Leafnode";

    private final Object lock = new Object();
    private final Set<PeerConnection> open = new HashSet<>();
    private PeerTraffic ended = PeerTraffic.NONE;
    private final Map<String, Long> slow = new ConcurrentHashMap<>();
    private final Map<String, Long> stale = new ConcurrentHashMap<>();

    private final LinkLosses losses = new LinkLosses();

    /** Creates empty statistics. */
    public PeerStatistics() {}

    void opened(PeerConnection connection) {
        synchronized (lock) {
            open.add(connection);
        }
    }

    void ended(PeerConnection connection, CloseReason reason) {
        synchronized (lock) {
            if (open.remove(connection)) {
                ended = ended.plus(connection.traffic());
            }
        }
        switch (reason) {
            case SLOW_CONSUMER_PENDING_BYTES, SLOW_CONSUMER_WRITE_DEADLINE ->
                slow.merge(connection.kindName(), 1L, Long::sum);
            case STALE_CONNECTION -> stale.merge(connection.kindName(), 1L, Long::sum);
            default -> {}
        }
    }

    /** The open connections of a kind, including unauthenticated ones. */
    List<PeerConnection> open(String kind) {
        synchronized (lock) {
            return open.stream().filter(each -> each.kindName().equals(kind)).toList();
        }
    }

    /** The links that have broken. */
    public LinkLosses losses() {
        return losses;
    }

    /** The total traffic since startup. */
    public PeerTraffic traffic() {
        synchronized (lock) {
            PeerTraffic sum = ended;
            for (PeerConnection connection : open) {
                sum = sum.plus(connection.traffic());
            }
            return sum;
        }
    }

    /** The open leaf node connection with this ID, or null. */
    public @Nullable PeerConnection leafNode(long id) {
        return open(LEAF_NODE).stream()
                .filter(each -> each.id() == id)
                .findAny()
                .orElse(null);
    }

    /** The number of connections closed as slow consumers. */
    public ByKind slow() {
        return ByKind.of(slow);
    }

    /** The number of connections closed as stale. */
    public ByKind stale() {
        return ByKind.of(stale);
    }

    /** Connection counts by kind. */
    public record ByKind(long routes, long gateways, long leafNodes) {
        private static ByKind of(Map<String, Long> counts) {
            return new ByKind(
                    counts.getOrDefault(ROUTE, 0L),
                    counts.getOrDefault(GATEWAY, 0L),
                    counts.getOrDefault(LEAF_NODE, 0L));
        }

        /** The sum over all kinds. */
        public long total() {
            return routes + gateways + leafNodes;
        }
    }
}
