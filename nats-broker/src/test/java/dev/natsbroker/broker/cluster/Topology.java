package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.transport.simulation.Wires;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Which servers a {@link SimulatedNetwork} has, and their configurations. */
final class Topology {
    static final List<String> ACCOUNTS = List.of("A", "B");

    private static final String COMMON = """
            accounts {
              A { users: [{user: A, password: A}] }
              B { users: [{user: B, password: B}] }
              SYS { users: [{user: S, password: S}] }
            }
            system_account: SYS
            ping_interval: "30s"
            """;

    private final Wires wires;
    private final RandomGenerator random;
    private final List<SimulatedServer> servers = new ArrayList<>();
    private final int poolSize;
    private final boolean hasOwnRoute;
    private final StringBuilder shape = new StringBuilder();

    private Topology(Wires wires, int poolSize, boolean hasOwnRoute) {
        this.wires = wires;
        this.random = wires.scheduler().random();
        this.poolSize = poolSize;
        this.hasOwnRoute = hasOwnRoute;
    }

    /** @param known so many of the servers are in the configuration of all */
    static Topology ofCluster(Wires wires, int size, int known) {
        Topology made = new Topology(wires, 3, false);
        made.configure(made.add("C1", size), List.of(), known);
        return made;
    }

    /** A cluster of three servers, and a leaf node of the last one. */
    static Topology ofClusterWithLeafNode(Wires wires) {
        Topology made = ofCluster(wires, 3, 1);
        made.extend(List.of(made.servers.get(2)), made.add("L1", 1));
        return made;
    }

    static Topology ofTwoClusters(Wires wires) {
        Topology made = new Topology(wires, 1, false);
        List<List<SimulatedServer>> clusters = List.of(made.add("C1", 2), made.add("C2", 1));
        clusters.forEach(members -> made.configure(members, clusters, 1));
        return made;
    }

    /** Up to three clusters, perhaps with leaf nodes, perhaps with a cluster of these. */
    static Topology ofAnyKind(Wires wires) {
        RandomGenerator random = wires.scheduler().random();
        Topology made = new Topology(wires, 1 + random.nextInt(3), random.nextInt(3) == 0);
        made.build();
        return made;
    }

    private void build() {
        int count = random.nextInt(5) < 3 ? 1 : 2 + random.nextInt(3) / 2;
        List<List<SimulatedServer>> clusters = new ArrayList<>();
        clusters.add(add("C1", (count == 1 ? 2 : 1) + random.nextInt(3)));
        for (int i = 2; i <= count; i++) {
            clusters.add(add("C" + i, 1 + random.nextInt(2)));
        }
        clusters.forEach(members -> configure(members, clusters, 1 + random.nextInt(members.size())));
        List<SimulatedServer> hubs = List.copyOf(servers);
        for (int i = random.nextInt(5) - 2; i > 0; i--) {
            extend(hubs, add("L" + i, 1));
        }
        if (random.nextInt(6) == 0) {
            extend(clusters.get(0), add("LC", 2));
        }
    }

    private List<SimulatedServer> add(String cluster, int count) {
        List<SimulatedServer> added = IntStream.rangeClosed(1, count)
                .mapToObj(
                        i -> new SimulatedServer(cluster + "-" + i, cluster, "192.0.2." + (servers.size() + i), wires))
                .toList();
        servers.addAll(added);
        return added;
    }

    /** Makes {@code members} a cluster, which is connected to the others of {@code clusters}. */
    private void configure(List<SimulatedServer> members, List<List<SimulatedServer>> clusters, int known) {
        shape.append(members).append(" knowing ").append(known).append(", ");
        for (SimulatedServer server : members) {
            server.configure(COMMON
                    + cluster(server, members.subList(0, known))
                    + (clusters.size() > 1 ? gateway(server, clusters) : "")
                    + "leafnodes { " + port(server.leafNodeAddress()) + " }\n");
        }
    }

    /** Others learn the address in one of two ways. */
    private String port(String address) {
        return "listen: \"" + address + '"' + (random.nextBoolean() ? ", advertise: \"" + address + '"' : "");
    }

    private static String addresses(List<SimulatedServer> servers, Function<SimulatedServer, String> address) {
        return servers.stream().map(server -> '"' + address.apply(server) + '"').collect(Collectors.joining(", "));
    }

    private String cluster(SimulatedServer server, List<SimulatedServer> known) {
        return "cluster { name: %s, %s, routes: [%s], pool_size: %d, accounts: [%s] }\n"
                .formatted(
                        server.cluster(),
                        port(server.routeAddress()),
                        addresses(known, SimulatedServer::routeAddress),
                        poolSize,
                        hasOwnRoute ? "A" : "");
    }

    private String gateway(SimulatedServer server, List<List<SimulatedServer>> clusters) {
        String all = clusters.stream()
                .map(each -> "{ name: %s, urls: [%s] }"
                        .formatted(each.get(0).cluster(), addresses(each, SimulatedServer::gatewayAddress)))
                .collect(Collectors.joining(", "));
        return "gateway { name: %s, %s, gateways: [%s] }\n"
                .formatted(server.cluster(), port(server.gatewayAddress()), all);
    }

    private void extend(List<SimulatedServer> hubs, List<SimulatedServer> leafNodes) {
        for (SimulatedServer leaf : leafNodes) {
            SimulatedServer hub = hubs.get(random.nextInt(hubs.size()));
            shape.append(leaf).append(" at ").append(hub).append(", ");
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

    /** How many connections two servers of a cluster have: the system account has one of its own. */
    int routesOfAPair() {
        return poolSize + (hasOwnRoute ? 2 : 1);
    }

    /** To how many other clusters {@code server} is connected. */
    long gatewaysOf(SimulatedServer server) {
        return server.isLeafNode()
                ? 0
                : servers.stream()
                                .filter(each -> !each.isLeafNode())
                                .map(SimulatedServer::cluster)
                                .distinct()
                                .count()
                        - 1;
    }

    @Override
    public String toString() {
        return shape + "pool " + poolSize + (hasOwnRoute ? " and A" : "");
    }
}
