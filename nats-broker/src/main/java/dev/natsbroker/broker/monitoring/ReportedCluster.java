package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.config.BrokerOptions;
import org.jspecify.annotations.Nullable;

/** The cluster name that a server reports to clients and operators, whose tools group everything by it. */
public final class ReportedCluster {
    private ReportedCluster() {}

    /** The name of its cluster or gateway. A leaf node that belongs to neither is a cluster by itself; any other server has null. */
    public static @Nullable String of(BrokerView view) {
        ServersView servers = view.servers();
        BrokerOptions options = view.options();
        String name = servers == null ? options.cluster().name() : servers.clusterName();
        if (name != null) {
            return name;
        }
        if (options.gateway().enabled()) {
            return options.gateway().name();
        }
        return options.leafNodes().remotes().isEmpty() ? null : view.serverName();
    }
}
