package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.cluster.PeerStatistics;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.cluster.leaf.ClosedLeafNode;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import java.net.InetSocketAddress;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/** What monitoring reads of the other servers. Thread-safe. */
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
     * @param withSubscriptions whether to list what they listen to
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    List<RouteFigures> routes(boolean withSubscriptions);

    /**
     * Tries the configured routes that are down without waiting for the end of their pauses: for tests whose clock stands still.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    void connectRoutesNow();

    /**
     * The leaf node connections.
     *
     * @param withSubscriptions whether to list what the other servers listen to
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    List<LeafFigures> leafNodes(boolean withSubscriptions);

    /**
     * The connections to other clusters.
     *
     * @param withSubscriptions whether to list what these listen to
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
     * What was counted of all connections since the start.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default PeerStatistics statistics() {
        return new PeerStatistics();
    }

    /**
     * The leaf node connections that have ended last, oldest first.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default List<ClosedLeafNode> closedLeafNodes() {
        return List.of();
    }

    /** How many other servers were cut off because they did not take their messages. */
    long slowPeers();

    /** How many other servers were given up because they did not answer. */
    long stalePeers();
}
