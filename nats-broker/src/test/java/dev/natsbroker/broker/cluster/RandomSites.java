package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.cluster.Import.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Draws the sites of a {@link Topology} and their imports. It keeps two rules, without which the configuration itself gives a message two
 * ways: the leaf nodes of one cluster name connect to one cluster, and only one site has an import.
 */
final class RandomSites {
    private final Topology topology;
    private final RandomGenerator random;
    private final List<Site> sites = new ArrayList<>();

    RandomSites(Topology topology, RandomGenerator random) {
        this.topology = topology;
        this.random = random;
    }

    void draw() {
        drawHub();
        for (int i = random.nextInt(4); i > 0; i--) {
            drawLeaves("L" + i);
        }
        Import latest = null;
        for (int i = random.nextInt(6); i > 0; i--) {
            latest = drawImport(i, latest);
            any(sites).add(latest);
        }
    }

    /** Up to three clusters. */
    private void drawHub() {
        int count = random.nextInt(5) < 3 ? 1 : 2 + random.nextInt(3) / 2;
        List<List<SimulatedServer>> clusters = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            clusters.add(topology.addServers("C" + i, 1 + random.nextInt(i == 1 ? 3 : 2)));
        }
        sites.add(topology.addHub(clusters, size -> 1 + random.nextInt(size)));
    }

    /** A cluster of leaf nodes, or a fleet: servers with one cluster name and no routes. Their hub may be a leaf node itself. */
    private void drawLeaves(String name) {
        Site hub = random.nextBoolean() ? sites.get(0) : any(sites);
        List<SimulatedServer> hubServers = any(hub.clusters());
        List<SimulatedServer> servers = topology.addServers(name, 1 + random.nextInt(3));
        boolean isDialed = random.nextInt(5) == 0;
        if (random.nextInt(3) == 0) {
            servers.forEach(each -> sites.add(topology.addLeaf(List.of(each), hubServers, someAccounts(), isDialed)));
        } else {
            sites.add(topology.addLeaf(servers, hubServers, someAccounts(), isDialed));
        }
    }

    private List<String> someAccounts() {
        String certain = any(Site.ACCOUNTS);
        return Site.ACCOUNTS.stream()
                .filter(each -> each.equals(certain) || random.nextInt(3) > 0)
                .toList();
    }

    /** Some services take up the messages that the import {@code before} brings, in whichever site. */
    private Import drawImport(int number, @Nullable Import before) {
        boolean isChained = before != null && random.nextInt(4) == 0;
        Subjects from = before != null && isChained ? before.to() : new Subjects(any(Site.ACCOUNTS), "x" + number);
        String account = any(Site.ACCOUNTS.stream()
                .filter(each -> !each.equals(from.account()))
                .toList());
        Subjects to = new Subjects(account, isChained || random.nextBoolean() ? "y" + number : from.token());
        return new Import(isChained || random.nextBoolean(), from, to);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
