package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.cluster.PeerFigures;
import java.util.List;
import java.util.Map;

/**
 * The connections to other clusters as monitoring shows them.
 *
 * @param outbound the connection to each cluster, by its name
 * @param inbound those that its servers have opened, by its name
 * @param addresses the servers of each cluster that were configured or heard of, by its name
 */
public record GatewayFigures(
        Map<String, Outbound> outbound, Map<String, List<PeerFigures>> inbound, Map<String, List<String>> addresses) {
    /** Without any connections. */
    public static final GatewayFigures NONE = new GatewayFigures(Map.of(), Map.of(), Map.of());

    /** @param isConfigured whether the configuration of this server names the cluster */
    public record Outbound(boolean isConfigured, PeerFigures connection) {}
}
