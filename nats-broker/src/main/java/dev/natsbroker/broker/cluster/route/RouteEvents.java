package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import java.util.List;

/** Notifies the rest of the server of cluster changes. Called on one event loop; must not block. */
public interface RouteEvents {
    /**
     * The client URLs of the other servers have changed.
     *
     * @param webSocketUrls the URLs for WebSocket clients
     */
    void clientUrlsChanged(List<String> urls, List<String> webSocketUrls);

    /** The leaf node URLs of the other servers have changed. */
    void leafNodeUrlsChanged(List<String> urls);

    /** The gateway URLs of the other servers have changed. */
    void gatewayUrlsChanged(List<String> urls);

    /** The gossip about other clusters for a server that joins this cluster. Any thread. */
    List<PeerHandshake> otherClusters();

    /** Another server of this cluster has discovered a remote cluster with these URLs. */
    void clusterHeard(String name, List<String> urls);

    /** The cluster name has changed: servers without a configured name adopt that of their peers. */
    void clusterNamed(String name);

    /** {@link Routes#clusterId} has changed. */
    void clusterIdChanged();
}
