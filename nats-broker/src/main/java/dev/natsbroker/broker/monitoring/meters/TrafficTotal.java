package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerTraffic;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The traffic of all connections of a kind, including closed ones, so that it never decreases. A closed connection contributes its last
 * observed values. Thread-safe: several registries may read concurrently.
 */
final class TrafficTotal {
    private final Supplier<Stream<PeerFigures>> connections;
    private final Object lock = new Object();
    /** By the number of the connection. */
    private Map<Long, PeerTraffic> open = Map.of();

    private PeerTraffic closed = PeerTraffic.NONE;

    TrafficTotal(Supplier<Stream<PeerFigures>> connections) {
        this.connections = connections;
    }

    /** The total, including the current counts of the open connections; one thread reads them at a time, so that none counts twice. */
    PeerTraffic read() {
        synchronized (lock) {
            Map<Long, PeerTraffic> now = new HashMap<>();
            connections.get().forEach(connection -> now.put(connection.id(), connection.traffic()));
            for (Map.Entry<Long, PeerTraffic> before : open.entrySet()) {
                if (!now.containsKey(before.getKey())) {
                    closed = closed.plus(before.getValue());
                }
            }
            open = now;
            return now.values().stream().reduce(closed, PeerTraffic::plus);
        }
    }
}
