package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.runtime.Timers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The servers whose routes have closed without lame duck mode. Changed by the loop of {@link Routes}; any thread may read. */
final class LostPeers {
    /** A discovered server may have been removed on purpose, and nothing says so. */
    private static final long REMEMBERED_NANOS = TimeUnit.HOURS.toNanos(1);

    private record Lost(String name, String address, Timers.Timer expiry) {}

    private final Timers timers;
    private final Map<String, Lost> byId = new ConcurrentHashMap<>();

    LostPeers(Timers timers) {
        this.timers = timers;
    }

    /** The routes of a dead machine close only when they are stale, and its server may be among the {@code connected} ones again by then. */
    void lost(ClusterPeer peer, Route last, List<ClusterPeer> connected) {
        String id = peer.id();
        String name = peer.info().serverName();
        String address = addressOf(peer, last);
        // Servers may advertise the same address, so it counts only for one that has no name of its own.
        boolean isBack = connected.stream()
                .anyMatch(other -> name.equals(other.info().serverName())
                        || name.equals(id)
                                && other.routes().stream().anyMatch(route -> address.equals(addressOf(other, route))));
        if (!isBack) {
            byId.put(id, new Lost(name, address, timers.after(REMEMBERED_NANOS, () -> byId.remove(id))));
        }
    }

    /** A restarted server has a new ID, and keeps its name or its address. */
    void joined(ClusterPeer peer, Route first) {
        byId.forEach((id, lost) -> {
            if (lost.name().equals(peer.info().serverName()) || lost.address().equals(addressOf(peer, first))) {
                timers.cancel(lost.expiry());
                byId.remove(id);
            }
        });
    }

    void forgetAll() {
        byId.values().forEach(lost -> timers.cancel(lost.expiry()));
        byId.clear();
    }

    private static String addressOf(ClusterPeer peer, Route route) {
        return Gossip.requestBack(route, peer.info()).address();
    }

    /** The names of the servers, by ID. */
    Map<String, String> names() {
        return byId.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().name()));
    }
}
