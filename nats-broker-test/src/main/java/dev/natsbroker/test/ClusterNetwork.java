package dev.natsbroker.test;

import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.transport.EventLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The links of a cluster, one per pair of servers; the server with the higher number connects. Thread-safe. */
final class ClusterNetwork implements AutoCloseable {
    /** The numbers of two servers, and their link. */
    record Pair(int lower, int greater, ClusterLink link) {
        boolean has(int number) {
            return lower == number || greater == number;
        }
    }

    private final EventLoops loops;
    private final List<Pair> pairs = new ArrayList<>();
    private final ClusterLink deadEnd;

    ClusterNetwork(int servers, BrokerClock clock) {
        this.loops = new EventLoops("nats-test-network", 1, false, clock, new Random(0));
        try {
            this.deadEnd = new ClusterLink(loop());
            for (int greater = 2; greater <= servers; greater++) {
                for (int lower = 1; lower < greater; lower++) {
                    pairs.add(new Pair(lower, greater, new ClusterLink(loop())));
                }
            }
        } catch (Exception e) { // Netty rethrows the bind failure, even if it is a checked exception
            loops.close();
            throw e;
        }
    }

    /** The event loop of all links. */
    LoopContext loop() {
        return loops.contexts().get(0);
    }

    /** The address that servers advertise to each other. It is unreachable, so that they cannot bypass a cut link. */
    String advertisedAddress() {
        return deadEnd.address();
    }

    /** The route URLs of a server. */
    List<ServerUrl> routesOf(int number) {
        return pairs.stream()
                .filter(pair -> pair.greater() == number)
                .map(pair -> ServerUrl.parse("nats-route://" + pair.link().address()))
                .toList();
    }

    /** Records the port on which a server accepts routes. */
    void locate(int number, int port) {
        pairs.stream()
                .filter(pair -> pair.lower() == number)
                .forEach(pair -> pair.link().leadTo(port));
    }

    List<Pair> pairs() {
        return pairs;
    }

    List<ClusterLink> linksOf(int number) {
        return pairs.stream().filter(pair -> pair.has(number)).map(Pair::link).toList();
    }

    /** The link between two different servers. */
    ClusterLink link(int one, int other) {
        return pairs.stream()
                .filter(pair -> pair.has(one) && pair.has(other))
                .findFirst()
                .orElseThrow()
                .link();
    }

    /** A counter that increases whenever a link reads or writes. */
    long moves() {
        return pairs.stream().mapToLong(pair -> pair.link().moves()).sum();
    }

    @Override
    public void close() {
        loops.close();
    }
}
