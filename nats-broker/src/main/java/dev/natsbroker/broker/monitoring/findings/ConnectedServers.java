package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.monitoring.ServersView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Lists the servers that one is connected to. */
final class ConnectedServers {
    private ConnectedServers() {}

    /** The connections on which it sends: routes, outbound gateways and leaf nodes. */
    static List<PeerFigures> of(ServersView servers) {
        return of(servers, leaf -> true);
    }

    /** The same with only some of the leaf nodes. */
    static List<PeerFigures> of(ServersView servers, Predicate<LeafFigures> leafNodes) {
        List<PeerFigures> all = new ArrayList<>(ofCluster(servers));
        servers.gateways(false).outbound().values().forEach(gateway -> all.add(gateway.connection()));
        servers.leafNodes(false).stream().filter(leafNodes).forEach(leaf -> all.add(leaf.connection()));
        return all;
    }

    static List<PeerFigures> ofCluster(ServersView servers) {
        return servers.routes(false).stream().map(RouteFigures::connection).toList();
    }
}
