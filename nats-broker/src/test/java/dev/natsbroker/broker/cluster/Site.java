package dev.natsbroker.broker.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Servers that share their accounts: one server, a cluster, or clusters with gateways. Leaf node connections join the sites of a {@link
 * Topology} to a tree.
 */
final class Site {
    static final List<String> ACCOUNTS = List.of("A", "B", "L");

    private final List<List<SimulatedServer>> clusters;
    private final List<Import> imports = new ArrayList<>();
    private final List<Site> leaves = new ArrayList<>();
    private @Nullable Site hub;
    private List<String> linked = List.of();

    Site(List<List<SimulatedServer>> clusters) {
        this.clusters = clusters;
    }

    /** Makes each server of this site a leaf node of {@code newHub}, in these accounts. */
    void extend(Site newHub, List<String> accounts) {
        hub = newHub;
        linked = accounts;
        newHub.leaves.add(this);
    }

    void add(Import added) {
        imports.add(added);
    }

    List<List<SimulatedServer>> clusters() {
        return clusters;
    }

    List<SimulatedServer> servers() {
        return clusters.stream().flatMap(List::stream).toList();
    }

    /** The name by which a hub knows this site. The sites of a fleet have the same. */
    String clusterName() {
        return clusters.get(0).get(0).cluster();
    }

    @Nullable
    Site hub() {
        return hub;
    }

    List<Site> leaves() {
        return leaves;
    }

    /** The accounts that are connected to the hub. */
    List<String> linked() {
        return linked;
    }

    List<Import> imports() {
        return imports;
    }

    String accountsConf() {
        return ACCOUNTS.stream().map(this::conf).collect(Collectors.joining("", "accounts {\n", """
                  SYS { users: [{user: S, password: S}] }
                }
                system_account: SYS
                """));
    }

    private String conf(String account) {
        return "  %1$s { users: [{user: %1$s, password: %1$s}], exports: [%2$s], imports: [%3$s] }\n"
                .formatted(
                        account,
                        list(account, Import::exported, Import::exportConf),
                        list(account, Import::imported, Import::importConf));
    }

    private String list(String account, Function<Import, Import.Subjects> side, Function<Import, String> conf) {
        return imports.stream()
                .filter(each -> side.apply(each).account().equals(account))
                .map(conf)
                .collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return clusters.toString();
    }
}
