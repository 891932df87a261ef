package dev.natsbroker.test;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The servers of a test broker: a standalone server or a cluster. Servers are numbered from 1. */
final class TestCluster implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Duration JOIN_MAX = Duration.ofSeconds(30);

    private final List<TestServer> servers;
    private final @Nullable ClusterNetwork network;
    /** Held from the start of a change until the servers have reacted to it. */
    private final Object changing = new Object();

    private TestCluster(List<TestServer> servers, @Nullable ClusterNetwork network) {
        this.servers = List.copyOf(servers);
        this.network = network;
    }

    static TestCluster start(BrokerOptions options, int count, FaultPoints faultPoints, @Nullable ManualClock clock) {
        if (count < 1) {
            throw new IllegalArgumentException("Cannot start " + count + " servers: use 1 or more");
        }
        if (count == 1) {
            return new TestCluster(List.of(TestServer.start(options, faultPoints, clock)), null);
        }
        List<TestServer> servers = new ArrayList<>();
        ClusterNetwork network = new ClusterNetwork(count, clock == null ? BrokerClock.system() : clock);
        try {
            for (int number = 1; number <= count; number++) {
                TestServer server = TestServer.start(MemberOptions.of(options, number, network), faultPoints, clock);
                servers.add(server);
                network.locate(number, server.clusterPort());
            }
            TestCluster cluster = new TestCluster(servers, network);
            cluster.awaitJoined();
            cluster.awaitJetStream();
            return cluster;
        } catch (RuntimeException e) {
            servers.forEach(TestServer::close);
            network.close();
            throw e;
        }
    }

    List<TestServer> servers() {
        return servers;
    }

    /**
     * A server by its number.
     *
     * @throws IllegalArgumentException if there is none
     */
    TestServer server(int number) {
        if (number < 1 || number > servers.size()) {
            throw new IllegalArgumentException("There is no server " + number + ": use 1 to " + servers.size());
        }
        return servers.get(number - 1);
    }

    /** The servers that run now. */
    List<NatsBroker> running() {
        return servers.stream()
                .map(TestServer::broker)
                .filter(NatsBroker::isRunning)
                .toList();
    }

    /** Whether there are several servers, and so a network. */
    boolean hasNetwork() {
        return network != null;
    }

    ClusterNetwork network() {
        return Objects.requireNonNull(network);
    }

    /**
     * The link between two servers.
     *
     * @throws IllegalArgumentException if there is none
     */
    ClusterLink link(int one, int other) {
        if (server(one) == server(other)) {
            throw new IllegalArgumentException(
                    "Server " + one + " has no link to itself: use two different servers of 1 to " + servers.size());
        }
        return network().link(one, other);
    }

    /**
     * The links of a server to all others.
     *
     * @throws IllegalArgumentException if there is no such server
     */
    List<ClusterLink> linksOf(int number) {
        server(number);
        return network().linksOf(number);
    }

    /** Cuts links, and returns when the servers have noticed. */
    void cut(List<ClusterLink> links) {
        change(() -> links.forEach(ClusterLink::cut));
    }

    /** Reverts {@link #cut}, and returns when all servers that can reach each other are connected. */
    void heal(List<ClusterLink> links) {
        mend(() -> links.forEach(ClusterLink::heal));
    }

    /** Removes a link's delay, and returns when its servers are connected: they may have closed the route meanwhile. */
    void endDelay(ClusterLink link) {
        mend(() -> link.delay(Duration.ZERO));
    }

    /** Stops a server, and returns when the others have noticed. */
    void stop(int number) {
        change(() -> {
            network().locate(number, ClusterLink.NOWHERE);
            server(number).broker().stop();
        });
    }

    /** Kills a server, which sends nothing more, and returns when the others have noticed. */
    void kill(int number) {
        change(() -> {
            network().locate(number, ClusterLink.NOWHERE);
            linksOf(number).forEach(ClusterLink::cut);
            server(number).kill();
            linksOf(number).forEach(ClusterLink::heal);
        });
    }

    /** Restarts a stopped server without accepting clients yet, and returns when it is connected to all reachable servers. */
    void startAgain(int number) {
        TestServer server = server(number);
        mend(() -> {
            NatsBroker before = server.broker();
            server.startAgain(before.options().toBuilder()
                    .port(before.port())
                    .mqtt(mqtt -> before.options().mqtt().enabled() ? mqtt.port(before.mqttPort()) : mqtt)
                    .cluster(cluster -> cluster.port(server.clusterPort()))
                    .build());
            network().locate(number, server.clusterPort());
        });
    }

    private void mend(Runnable change) {
        synchronized (changing) {
            change(change);
            awaitJetStream();
        }
    }

    /** Waits for the elections, unless a faulty link may prevent them from completing. */
    void awaitJetStream() {
        boolean areLinksFine = network().pairs().stream()
                .noneMatch(pair -> pair.link().isCut() || pair.link().isSlow());
        if (areLinksFine && running().size() > servers.size() / 2) {
            new Leaders(this).awaitAll();
            new Settlement(this).await(); // let the interest of new leaders propagate
        }
    }

    private void change(Runnable change) {
        synchronized (changing) {
            change.run();
            awaitJoined();
        }
    }

    /** Waits until the running servers are connected wherever no link is cut, and nowhere else. */
    private void awaitJoined() {
        long end = System.nanoTime() + JOIN_MAX.toNanos();
        try {
            network().pairs().forEach(pair -> awaitJoined(pair, end));
            if (!running().isEmpty()) {
                new Settlement(this).await(); // let the servers exchange their interest
            }
        } finally {
            network().pairs().forEach(pair -> pair.link().resumeDelay());
        }
    }

    private void awaitJoined(ClusterNetwork.Pair pair, long endNanos) {
        TestServer lower = server(pair.lower());
        TestServer greater = server(pair.greater());
        boolean isWanted = lower.broker().isRunning()
                && greater.broker().isRunning()
                && !pair.link().isCut();
        while (lower.hasRouteTo(greater) != isWanted || greater.hasRouteTo(lower) != isWanted) {
            if (System.nanoTime() - endNanos > 0 || Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException(
                        "Servers " + pair.lower() + " and " + pair.greater() + " are " + (isWanted ? "not" : "still")
                                + " connected to each other after " + JOIN_MAX + "; the broker's log says why");
            }
            pair.link().suspendDelay();
            if (isWanted) {
                greater.connectRoutesNow();
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    @Override
    public void close() {
        try {
            servers.forEach(TestServer::close);
        } finally {
            if (network != null) {
                network.close();
            }
        }
    }
}
