package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import java.util.List;
import java.util.stream.Stream;

/** Compares the connections that servers report with those that their {@link Topology} asks for. */
final class ExpectedConnections {
    private final Topology topology;
    private final List<SimulatedServer> servers;

    ExpectedConnections(Topology topology) {
        this.topology = topology;
        this.servers = topology.servers();
    }

    /** What differs at the first server where something does. */
    List<String> wrong() {
        for (SimulatedServer server : servers) {
            if (!hasRoutes(server)) {
                return List.of("routes of " + server + ": "
                        + server.others().routes(false).stream()
                                .map(route -> route.connection().serverName())
                                .toList());
            }
            if (!hasGateways(server)) {
                return List.of("gateways of " + server);
            }
            if (!hasLeafNodes(server)) {
                return List.of("leaf nodes of " + server);
            }
        }
        return List.of();
    }

    private boolean hasRoutes(SimulatedServer server) {
        int each = topology.routesOfAPair();
        List<String> expected = topology.siteOf(server).servers().stream()
                .filter(other -> other != server && other.cluster().equals(server.cluster()))
                .flatMap(other -> Stream.generate(other::id).limit(each))
                .sorted()
                .toList();
        return server.others().routes(false).stream()
                .map(route -> route.connection().serverId())
                .sorted()
                .toList()
                .equals(expected);
    }

    private boolean hasGateways(SimulatedServer server) {
        GatewayFigures figures = server.others().gateways(false);
        boolean isOutboundAlive = figures.outbound().values().stream()
                .allMatch(each -> isAlive(each.connection().serverId()));
        List<String> expected = servers.stream()
                .filter(other -> other.others().gateways(false).outbound().values().stream()
                        .anyMatch(each -> each.connection().serverId().equals(server.id())))
                .map(SimulatedServer::id)
                .sorted()
                .toList();
        return isOutboundAlive
                && figures.outbound().size()
                        == topology.siteOf(server).clusters().size() - 1
                && figures.inbound().values().stream()
                        .flatMap(List::stream)
                        .map(each -> each.serverId())
                        .sorted()
                        .toList()
                        .equals(expected);
    }

    private boolean isAlive(String serverId) {
        return servers.stream().anyMatch(server -> server.id().equals(serverId));
    }

    /** Whether both ends know of the same connections, which are one for each account of a leaf node. */
    private boolean hasLeafNodes(SimulatedServer server) {
        List<String> expected = servers.stream()
                .flatMap(other -> other.others().leafNodes(false).stream()
                        .filter(each -> each.connection().serverId().equals(server.id()))
                        .map(each -> other.id() + each.account()))
                .sorted()
                .toList();
        long toHub = server.others().leafNodes(false).stream()
                .filter(LeafFigures::isSpoke)
                .count();
        return toHub == topology.siteOf(server).linked().size()
                && server.others().leafNodes(false).stream()
                        .map(each -> each.connection().serverId() + each.account())
                        .sorted()
                        .toList()
                        .equals(expected);
    }
}
