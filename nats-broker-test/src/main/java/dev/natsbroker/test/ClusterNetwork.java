package dev.natsbroker.test;

import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.transport.EventLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A link for each two servers of a cluster; the one with the greater number connects. Thread-safe. */
final class ClusterNetwork implements AutoCloseable {
    /** Two servers by their numbers, and what is between them. */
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
        } catch (Exception e) { // Netty throws what binding has thrown, checked or not
            loops.close();
            throw e;
        }
    }

    /** The event loop of all links. */
    LoopContext loop() {
        return loops.contexts().get(0);
    }

    /** What servers tell each other as their address. It leads nowhere, or they would find a way around a link that is cut. */
    String advertisedAddress() {
        return deadEnd.address();
    }

    /** What a server connects to. */
    List<ServerUrl> routesOf(int number) {
        return pairs.stream()
                .filter(pair -> pair.greater() == number)
                .map(pair -> ServerUrl.parse("nats-route://" + pair.link().address()))
                .toList();
    }

    /** Notes the port at which a server takes routes. */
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

    /** Grows whenever a link reads or writes. */
    long moves() {
        return pairs.stream().mapToLong(pair -> pair.link().moves()).sum();
    }

    @Override
    public void close() {
        loops.close();
    }
}
