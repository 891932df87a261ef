package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import java.util.List;

/** What the rest of the server has to know of the cluster. Called on one event loop; must not wait. */
public interface RouteEvents {
    /**
     * Clients may connect to these addresses of other servers, too.
     *
     * @param webSocketUrls the same for WebSocket clients
     */
    void clientUrlsChanged(List<String> urls, List<String> webSocketUrls);

    /** Leaf nodes may connect to these addresses of other servers, too. */
    void leafNodeUrlsChanged(List<String> urls);

    /** Other clusters may connect to these addresses of other servers, too. */
    void gatewayUrlsChanged(List<String> urls);

    /** What a server that joins the cluster is told of other clusters. Any thread. */
    List<PeerHandshake> otherClusters();

    /** Another server of the cluster has heard of another cluster, and where that is. */
    void clusterHeard(String name, List<String> urls);

    /** The cluster has this name from now on: servers without a configured one take over that of others. */
    void clusterNamed(String name);
}
