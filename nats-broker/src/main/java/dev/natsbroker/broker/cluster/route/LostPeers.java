package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.runtime.Timers;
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

    void lost(ClusterPeer peer, Route last) {
        String id = peer.id();
        byId.put(
                id,
                new Lost(
                        peer.info().serverName(),
                        addressOf(peer, last),
                        timers.after(REMEMBERED_NANOS, () -> byId.remove(id))));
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
