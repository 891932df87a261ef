package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.cluster.PeerStatistics;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.cluster.leaf.ClosedLeafNode;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.cluster.route.PeerConfigurations;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import java.net.InetSocketAddress;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/** The read-only view of the connections to other servers, for monitoring. Thread-safe. */
@API(status = API.Status.STABLE)
public interface ServersView {
    /** The name of the cluster; null without one. */
    @Nullable
    String clusterName();

    /** The address that the other servers of the cluster connect to; null without a cluster. */
    @Nullable
    InetSocketAddress clusterAddress();

    /** The address that the servers of other clusters connect to; null without a super-cluster. */
    @Nullable
    InetSocketAddress gatewayAddress();

    /** The address that leaf nodes connect to; null without a port for them. */
    @Nullable
    InetSocketAddress leafNodeAddress();

    /**
     * The connections to the other servers of the cluster.
     *
     * @param withSubscriptions whether to list their subscriptions
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    List<RouteFigures> routes(boolean withSubscriptions);

    /**
     * The names or addresses of the configured and the recently lost servers to which there is no route.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default List<String> missingServers() {
        return List.of();
    }

    /**
     * In what the configuration of this server differs from those of its cluster.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default List<PeerConfigurations.Difference> configurationDifferences() {
        return List.of();
    }

    /**
     * Reconnects the configured routes that are down without waiting for their backoff, for tests with a stopped clock.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    void connectRoutesNow();

    /**
     * The leaf node connections.
     *
     * @param withSubscriptions whether to list their subscriptions
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    List<LeafFigures> leafNodes(boolean withSubscriptions);

    /**
     * The enabled leaf node remotes that have no established connection.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    List<LeafRemoteOptions> unconnectedRemotes();

    /**
     * The connections to other clusters.
     *
     * @param withSubscriptions whether to list their subscriptions
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    GatewayFigures gateways(boolean withSubscriptions);

    /**
     * All messages from and to other servers since the start.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    PeerTraffic traffic();

    /**
     * The counters of all connections since the start.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default PeerStatistics statistics() {
        return new PeerStatistics();
    }

    /**
     * The most recently closed leaf node connections, oldest first.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default List<ClosedLeafNode> closedLeafNodes() {
        return List.of();
    }

    /** How many other servers were disconnected as slow consumers. */
    long slowPeers();

    /** How many other servers were disconnected as stale. */
    long stalePeers();
}
