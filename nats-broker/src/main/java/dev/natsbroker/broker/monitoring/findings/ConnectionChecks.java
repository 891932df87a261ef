package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.cluster.leaf.ClosedLeafNode;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ServersView;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the open connections of clients, and those of leaf nodes that were closed lately. */
record ConnectionChecks(Inspection inspection) {
    /** Bursts stay below this, because publishers pause earlier. */
    static boolean isMuch(long pendingBytes, BrokerView view) {
        return pendingBytes > view.options().limits().maxPendingBytes() / 4;
    }

    void run() {
        BrokerView view = inspection.view();
        for (ClientConnection client : view.clients().open()) {
            long pending = client.link().pendingBytes();
            if (isMuch(pending, view)) {
                inspection.add(
                        about(client.snapshot(false))
                                .warning(FindingKind.CLIENT_SLOW, "reads too slowly")
                                .because(
                                        Phrases.size(pending)
                                                + " are waiting to be sent to the client. If it does not catch up, the server disconnects it as a slow consumer.")
                                .remedy(
                                        "Make the client read faster, or spread its messages over several clients with a queue group."));
            }
        }
        ServersView servers = view.servers();
        if (servers != null) {
            leafNodes(servers);
        }
    }

    private void leafNodes(ServersView servers) {
        Set<String> connected =
                servers.leafNodes(false).stream().map(LeafFigures::name).collect(Collectors.toSet());
        String server = inspection.view().serverName();
        for (ClosedLeafNode closed : servers.closedLeafNodes()) {
            LeafFigures leaf = closed.figures();
            boolean isLost = !leaf.isSpoke() && !leaf.name().isEmpty() && !connected.contains(leaf.name());
            if (isLost && inspection.isRecent(closed.stop())) {
                inspection.add(Affected.account(leaf.account())
                        .on(server)
                        .part(leaf.name())
                        .called("Leaf node " + leaf.name())
                        .warning(FindingKind.LEAF_NODE_LOST, "has disconnected from " + server)
                        .because("The reason was: " + closed.reason().text() + '.')
                        .remedy(
                                "If the leaf node has not reconnected to another server, check that it is running and can reach this server.")
                        .since(closed.stop()));
            }
        }
    }

    private Affected about(ClientSnapshot client) {
        ClientSnapshot.Traffic traffic = client.traffic();
        String name = Objects.requireNonNullElse(client.name(), "");
        return Affected.connection(
                "Client " + (name.isEmpty() ? traffic.ip() + ':' + traffic.port() : name),
                client.account(),
                inspection.view().serverName(),
                traffic.id());
    }
}
