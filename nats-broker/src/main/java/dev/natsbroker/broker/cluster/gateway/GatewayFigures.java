package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.cluster.PeerFigures;
import java.util.List;
import java.util.Map;

/**
 * The monitoring statistics of the gateway connections.
 *
 * @param outbound the outbound connection to each cluster, by cluster name
 * @param inbound the inbound connections from each cluster, by cluster name
 * @param addresses the configured and discovered servers of each cluster, by cluster name
 */
public record GatewayFigures(
        Map<String, Outbound> outbound, Map<String, List<PeerFigures>> inbound, Map<String, List<String>> addresses) {
    /** Without any connections. */
    public static final GatewayFigures NONE = new GatewayFigures(Map.of(), Map.of(), Map.of());

    /**
     * The outbound connection to one cluster.
     *
     * @param isConfigured whether the configuration of this server names the cluster
     */
    public record Outbound(boolean isConfigured, PeerFigures connection) {}
}
