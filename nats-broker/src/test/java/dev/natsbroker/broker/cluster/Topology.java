package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.transport.simulation.Wires;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Which servers a {@link SimulatedNetwork} has, and their configurations. */
final class Topology {
    private final Wires wires;
    private final RandomGenerator random;
    private final List<SimulatedServer> servers = new ArrayList<>();
    private final List<Site> sites = new ArrayList<>();
    /** The blocks of each server for its routes and gateways. */
    private final Map<SimulatedServer, String> blocks = new HashMap<>();

    private final Map<SimulatedServer, List<String>> remotes = new HashMap<>();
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
        made.addHub(List.of(made.addServers("C1", size)), any -> known);
        return made.configure();
    }

    /** A cluster of three servers, and a leaf node of the last one. */
    static Topology ofClusterWithLeafNode(Wires wires) {
        Topology made = ofCluster(wires, 3, 1);
        made.addLeaf(made.addServers("L1", 1), List.of(made.servers.get(2)), Site.ACCOUNTS);
        return made.configure();
    }

    static Topology ofTwoClusters(Wires wires) {
        Topology made = new Topology(wires, 1, false);
        made.addHub(List.of(made.addServers("C1", 2), made.addServers("C2", 1)), any -> 1);
        return made.configure();
    }

    /** The sites that {@code plan} adds. */
    static Topology of(Wires wires, Consumer<Topology> plan) {
        Topology made = new Topology(wires, 1, false);
        plan.accept(made);
        return made.configure();
    }

    /** See {@link RandomSites}. */
    static Topology ofAnyKind(Wires wires) {
        RandomGenerator random = wires.scheduler().random();
        Topology made = new Topology(wires, 1 + random.nextInt(3), random.nextInt(3) == 0);
        new RandomSites(made, random).draw();
        return made.configure();
    }

    List<SimulatedServer> addServers(String cluster, int count) {
        List<SimulatedServer> added = IntStream.rangeClosed(1, count)
                .mapToObj(
                        i -> new SimulatedServer(cluster + "-" + i, cluster, "192.0.2." + (servers.size() + i), wires))
                .toList();
        servers.addAll(added);
        return added;
    }

    /** @param known gives for the size of a cluster how many of its servers are in the configuration of all */
    Site addHub(List<List<SimulatedServer>> clusters, IntUnaryOperator known) {
        for (List<SimulatedServer> members : clusters) {
            List<SimulatedServer> seeds = members.subList(0, known.applyAsInt(members.size()));
            shape.append(members).append(" knowing ").append(seeds.size()).append(", ");
            for (SimulatedServer server : members) {
                blocks.put(server, cluster(server, seeds) + (clusters.size() > 1 ? gateway(server, clusters) : ""));
            }
        }
        return add(new Site(clusters));
    }

    /** Connects each of {@code members} to one of {@code hubs}, in these accounts. */
    Site addLeaf(List<SimulatedServer> members, List<SimulatedServer> hubs, List<String> accounts) {
        return addLeaf(members, hubs, accounts, false);
    }

    /** @param isDialed whether the hubs open the connections */
    Site addLeaf(List<SimulatedServer> members, List<SimulatedServer> hubs, List<String> accounts, boolean isDialed) {
        for (SimulatedServer leaf : members) {
            SimulatedServer hub = hubs.get(random.nextInt(hubs.size()));
            shape.append("%s%s %s %s in %s, "
                    .formatted(leaf, members.size() > 1 ? "" : " alone", isDialed ? "dialed by" : "at", hub, accounts));
            blocks.put(leaf, members.size() > 1 ? cluster(leaf, members) : nameOfFleet(leaf));
            for (String account : accounts) {
                if (isDialed) {
                    addRemote(hub, leaf, account, "hub: true, ignore_discovered_servers: true, ");
                } else {
                    addRemote(leaf, hub, account, "");
                }
            }
        }
        Site added = add(new Site(List.of(members)));
        added.extend(siteOf(hubs.get(0)), accounts);
        return added;
    }

    private Site add(Site site) {
        sites.add(site);
        return site;
    }

    private Topology configure() {
        for (SimulatedServer server : servers) {
            server.configure(siteOf(server).accountsConf()
                    + blocks.get(server)
                    + "leafnodes { %s, remotes: [%s] }\n"
                            .formatted(port(server.leafNodeAddress()), String.join(", ", remotesOf(server)))
                    + "ping_interval: \"30s\"\n");
        }
        return this;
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

    private String nameOfFleet(SimulatedServer leaf) {
        boolean isOfFleet =
                servers.stream().anyMatch(each -> each != leaf && each.cluster().equals(leaf.cluster()));
        return isOfFleet ? "cluster { name: " + leaf.cluster() + " }\n" : "";
    }

    private void addRemote(SimulatedServer from, SimulatedServer to, String account, String options) {
        remotesOf(from)
                .add("{ %1$surl: \"nats://%2$s:%2$s@%3$s\", account: %2$s }"
                        .formatted(options, account, to.leafNodeAddress()));
    }

    private List<String> remotesOf(SimulatedServer server) {
        return remotes.computeIfAbsent(server, each -> new ArrayList<>());
    }

    Site siteOf(SimulatedServer server) {
        return sites.stream()
                .filter(site -> site.servers().contains(server))
                .findFirst()
                .orElseThrow();
    }

    List<Import> imports() {
        return sites.stream().flatMap(site -> site.imports().stream()).toList();
    }

    List<SimulatedServer> servers() {
        return servers;
    }

    /** How many connections two servers of a cluster have: the system account has one of its own. */
    int routesOfAPair() {
        return poolSize + (hasOwnRoute ? 2 : 1);
    }

    @Override
    public String toString() {
        return sites.stream()
                .filter(site -> !site.imports().isEmpty())
                .map(site -> ", " + site + " with " + site.imports())
                .collect(Collectors.joining("", shape + "pool " + poolSize + (hasOwnRoute ? " and A" : ""), ""));
    }
}
