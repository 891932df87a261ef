package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.conformance.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Brokers of this JVM that belong together in a way that chance has chosen: a cluster, perhaps a second one, perhaps leaf nodes. Time stands
 * still but for the waits of the test, where it runs fast; each connection between servers goes through a {@link Relay}.
 */
final class SimulatedNetwork implements AutoCloseable {
    static final List<String> ACCOUNTS = List.of("A", "B");

    private static final String COMMON = """
            accounts {
              A { users: [{user: A, password: A}] }
              B { users: [{user: B, password: B}] }
              SYS { users: [{user: S, password: S}] }
            }
            system_account: SYS
            ping_interval: "1h"
            """;
    /** So much time passes between two looks of a test that waits. */
    private static final Duration STEP = Duration.ofMillis(20);

    private final ManualClock clock = new ManualClock(Instant.parse("2026-01-01T00:00:00Z"));
    private final EventLoopGroup relays = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Random random;
    private final List<SimulatedServer> servers = new ArrayList<>();
    private final int poolSize;
    private final boolean hasOwnRoute;
    private final StringBuilder shape = new StringBuilder();

    private SimulatedNetwork(Random random, int poolSize, boolean hasOwnRoute) {
        this.random = random;
        this.poolSize = poolSize;
        this.hasOwnRoute = hasOwnRoute;
    }

    /** A cluster whose servers know the first one at the start. */
    static SimulatedNetwork ofCluster(int size) {
        SimulatedNetwork network = new SimulatedNetwork(new Random(size), 3, false);
        network.configure(network.add("C1", size), List.of(), 1);
        network.servers.forEach(SimulatedServer::start);
        network.heal();
        return network;
    }

    /** A cluster of two servers that is connected to one of a single server. */
    static SimulatedNetwork ofTwoClusters() {
        SimulatedNetwork network = new SimulatedNetwork(new Random(2), 1, false);
        List<SimulatedServer> first = network.add("C1", 2);
        List<SimulatedServer> second = network.add("C2", 1);
        network.configure(first, second, 1);
        network.configure(second, first, 1);
        network.servers.forEach(SimulatedServer::start);
        network.heal();
        return network;
    }

    /** Whatever {@code random} chooses. */
    static SimulatedNetwork ofAnyKind(Random random) {
        SimulatedNetwork network = new SimulatedNetwork(random, 1 + random.nextInt(3), random.nextInt(3) == 0);
        network.build();
        network.servers.forEach(SimulatedServer::start);
        return network;
    }

    private void build() {
        boolean isSuperCluster = random.nextInt(5) < 2;
        List<SimulatedServer> first = add("C1", isSuperCluster ? 1 + random.nextInt(3) : 2 + random.nextInt(3));
        List<SimulatedServer> second = isSuperCluster ? add("C2", 1 + random.nextInt(2)) : List.of();
        configure(first, second, 1 + random.nextInt(first.size()));
        if (isSuperCluster) {
            configure(second, first, 1 + random.nextInt(second.size()));
        }
        List<SimulatedServer> hubs = List.copyOf(servers);
        for (int i = random.nextInt(5) - 2; i > 0; i--) {
            extend(hubs, add("L" + i, 1));
        }
        if (random.nextInt(6) == 0) {
            extend(first, add("LC", 2));
        }
    }

    private List<SimulatedServer> add(String cluster, int count) {
        List<SimulatedServer> added = IntStream.rangeClosed(1, count)
                .mapToObj(i -> new SimulatedServer(cluster + "-" + i, cluster, clock, relays, random.nextLong()))
                .toList();
        added.forEach(server -> shape.append(server.name()).append(' '));
        servers.addAll(added);
        return added;
    }

    /**
     * Makes {@code members} a cluster, which is connected to the one of {@code others}, if there are any.
     *
     * @param known so many of them are in the configuration of all
     */
    private void configure(List<SimulatedServer> members, List<SimulatedServer> others, int known) {
        for (SimulatedServer server : members) {
            server.configure(COMMON
                    + cluster(server, members.subList(0, known))
                    + (others.isEmpty() ? "" : gateway(server, others))
                    + "leafnodes { listen: \"127.0.0.1:-1\", advertise: \"%s\", authorization { timeout: 60 } }\n"
                            .formatted(server.leafNodeAddress()));
        }
    }

    private static String addresses(List<SimulatedServer> servers, Function<SimulatedServer, String> address) {
        return servers.stream().map(server -> '"' + address.apply(server) + '"').collect(Collectors.joining(", "));
    }

    private String cluster(SimulatedServer server, List<SimulatedServer> known) {
        return """
                cluster {
                  name: %s, listen: "127.0.0.1:-1", advertise: "%s", routes: [%s], pool_size: %d, accounts: [%s]
                  authorization { timeout: 60 }
                }
                """.formatted(
                        server.cluster(),
                        server.routeAddress(),
                        addresses(known, SimulatedServer::routeAddress),
                        poolSize,
                        hasOwnRoute ? "A" : "");
    }

    private static String gateway(SimulatedServer server, List<SimulatedServer> others) {
        return """
                gateway {
                  name: %s, listen: "127.0.0.1:-1", advertise: "%s", gateways: [{ name: %s, urls: [%s] }]
                  authorization { timeout: 60 }
                }
                """.formatted(
                        server.cluster(),
                        server.gatewayAddress(),
                        others.get(0).cluster(),
                        addresses(others, SimulatedServer::gatewayAddress));
    }

    private void extend(List<SimulatedServer> hubs, List<SimulatedServer> leafNodes) {
        for (SimulatedServer leaf : leafNodes) {
            SimulatedServer hub = hubs.get(random.nextInt(hubs.size()));
            shape.append(leaf.name()).append("->").append(hub.name()).append(' ');
            String remotes = ACCOUNTS.stream()
                    .map(each -> "{ url: \"nats://%s:%s@%s\", account: %s }"
                            .formatted(each, each, hub.leafNodeAddress(), each))
                    .collect(Collectors.joining(", "));
            leaf.configure(COMMON
                    + (leafNodes.size() > 1 ? cluster(leaf, leafNodes) : "")
                    + "leafnodes { remotes: [" + remotes + "] }\n");
        }
    }

    List<SimulatedServer> servers() {
        return servers;
    }

    private Stream<Relay> allRelays() {
        return servers.stream().flatMap(server -> server.relays().stream());
    }

    /** A port that servers connect to each other by. */
    Relay anyRelay() {
        List<Relay> used = allRelays().filter(Relay::isUsed).toList();
        return used.isEmpty() ? servers.get(0).relays().get(0) : used.get(random.nextInt(used.size()));
    }

    /** Waits, while time goes on. */
    void await(String what, BooleanSupplier condition) {
        await(what, condition, STEP);
    }

    private void await(String what, BooleanSupplier condition, Duration step) {
        Await.until(what, () -> {
            boolean holds = condition.getAsBoolean();
            if (!holds) {
                catchUp();
                clock.advance(step);
            }
            return holds;
        });
    }

    /** Time must not run away from threads that get no processor: what takes how long would depend on the machine. */
    private void catchUp() {
        relays.submit(() -> {}).syncUninterruptibly();
        servers.forEach(SimulatedServer::catchUp);
    }

    /** Lets time pass, a lot of it. */
    void pass(Duration time) {
        long end = clock.nanoTime() + time.toNanos();
        await(time + " to pass", () -> clock.nanoTime() >= end, STEP.multipliedBy(10));
    }

    /** Lets everything through, and waits until all are connected who should be. Returns the time that passed. */
    Duration heal() {
        long start = clock.nanoTime();
        allRelays().forEach(Relay::release);
        for (SimulatedServer server : servers) {
            await("routes of " + server.name(), () -> hasRoutes(server));
            await("gateways of " + server.name(), () -> hasGateways(server));
            await("leaf nodes of " + server.name(), () -> hasLeafNodes(server));
        }
        return Duration.ofNanos(clock.nanoTime() - start);
    }

    private boolean hasRoutes(SimulatedServer server) {
        int each = poolSize + (hasOwnRoute ? 2 : 1);
        List<String> expected = servers.stream()
                .filter(other -> other != server && other.cluster().equals(server.cluster()))
                .flatMap(other -> Stream.generate(other::id).limit(each))
                .sorted()
                .toList();
        return server.others().routes(false).stream()
                .map(route -> route.connection().serverId())
                .sorted()
                .toList()
                .equals(expected);
    }

    private boolean hasGateways(SimulatedServer server) {
        GatewayFigures figures = server.others().gateways(false);
        boolean isOutboundAlive = figures.outbound().values().stream()
                .allMatch(each -> isAlive(each.connection().serverId()));
        List<String> expected = servers.stream()
                .filter(other -> other.others().gateways(false).outbound().values().stream()
                        .anyMatch(each -> each.connection().serverId().equals(server.id())))
                .map(SimulatedServer::id)
                .sorted()
                .toList();
        return isOutboundAlive
                && figures.outbound().size() == (server.broker().gatewayUri() == null ? 0 : 1)
                && figures.inbound().values().stream()
                        .flatMap(List::stream)
                        .map(each -> each.serverId())
                        .sorted()
                        .toList()
                        .equals(expected);
    }

    private boolean isAlive(String serverId) {
        return servers.stream().anyMatch(server -> server.id().equals(serverId));
    }

    /** Whether both ends know of the same connections, which are one for each account of a leaf node. */
    private boolean hasLeafNodes(SimulatedServer server) {
        List<String> expected = servers.stream()
                .flatMap(other -> other.others().leafNodes(false).stream()
                        .filter(each -> each.connection().serverId().equals(server.id()))
                        .map(each -> other.id() + each.account()))
                .sorted()
                .toList();
        boolean isLeafNode = server.cluster().startsWith("L");
        return (!isLeafNode || expected.size() == ACCOUNTS.size())
                && server.others().leafNodes(false).stream()
                        .map(each -> each.connection().serverId() + each.account())
                        .sorted()
                        .toList()
                        .equals(expected);
    }

    @Override
    public String toString() {
        return shape + "pool " + poolSize + (hasOwnRoute ? " and A" : "");
    }

    @Override
    public void close() {
        servers.forEach(SimulatedServer::close);
        relays.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
