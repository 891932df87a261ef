package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.monitoring.ServersView;
import java.util.ArrayList;
import java.util.List;

/** Lists the servers that one is connected to. */
final class ConnectedServers {
    private ConnectedServers() {}

    /** The connections on which it sends: routes, outbound gateways and leaf nodes. */
    static List<PeerFigures> of(ServersView servers) {
        List<PeerFigures> all = new ArrayList<>(ofCluster(servers));
        servers.gateways(false).outbound().values().forEach(gateway -> all.add(gateway.connection()));
        servers.leafNodes(false).forEach(leaf -> all.add(leaf.connection()));
        return all;
    }

    static List<PeerFigures> ofCluster(ServersView servers) {
        return servers.routes(false).stream().map(RouteFigures::connection).toList();
    }
}
