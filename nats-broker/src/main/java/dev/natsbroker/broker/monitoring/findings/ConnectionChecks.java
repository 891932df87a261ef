package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.cluster.leaf.ClosedLeafNode;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.connection.ClosedClient;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.protocol.CloseReason;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the open connections of clients, and those of clients and leaf nodes that were closed lately. */
record ConnectionChecks(Inspection inspection) {
    /** Fewer may be a typing error. */
    private static final int FAILED_LOGINS_MIN = 10;

    /** Bursts stay below this, because publishers pause earlier. */
    static boolean isMuch(long pendingBytes, BrokerView view) {
        return pendingBytes > view.options().limits().maxPendingBytes() / 4;
    }

    void run() {
        BrokerView view = inspection.view();
        for (ClientConnection client : view.clients().open()) {
            long pending = client.link().pendingBytes();
            if (isMuch(pending, view)) {
                inspection.add(about(client.snapshot(false))
                        .warning(FindingKind.CLIENT_SLOW, "reads too slowly")
                        .because(Phrases.size(pending) + " wait for it, and it may be disconnected.")
                        .remedy("Make it faster, or share its work in a queue group."));
            }
        }
        List<ClosedClient> closed = view.clients().closed().stream()
                .filter(client -> inspection.isRecent(client.stop()))
                .toList();
        closed.forEach(this::closed);
        logins(closed);
        ServersView servers = view.servers();
        if (servers != null) {
            leafNodes(servers);
        }
    }

    private void closed(ClosedClient closed) {
        switch (closed.reason()) {
            case SLOW_CONSUMER_PENDING_BYTES, SLOW_CONSUMER_WRITE_DEADLINE ->
                inspection.add(about(closed.client())
                        .warning(FindingKind.CLIENT_DROPPED, "was disconnected as a slow consumer")
                        .because("It did not read in time, and has lost messages.")
                        .remedy("Make it faster, or let it read from a stream.")
                        .since(closed.stop()));
            case MAX_PAYLOAD_EXCEEDED ->
                inspection.add(about(closed.client())
                        .warning(FindingKind.PAYLOAD_TOO_LARGE, "was disconnected for too large a message")
                        .because("The message exceeded max_payload, and is lost.")
                        .remedy("Send less at once, use an object store, or raise max_payload.")
                        .since(closed.stop()));
            default -> {}
        }
    }

    /** A client that was rejected belongs to no account. */
    private void logins(List<ClosedClient> closed) {
        List<ClosedClient> rejected = closed.stream()
                .filter(client -> client.reason() == CloseReason.AUTHENTICATION_FAILURE)
                .toList();
        if (rejected.size() >= FAILED_LOGINS_MIN) {
            ClosedClient last = rejected.get(rejected.size() - 1);
            inspection.add(inspection
                    .server()
                    .warning(FindingKind.LOGINS_FAILING, "has rejected " + Phrases.count(rejected.size(), "login"))
                    .because("Their credentials were wrong or missing; the last came from "
                            + last.client().traffic().ip() + '.')
                    .remedy(
                            "Find the clients among the closed connections, and correct their credentials or block them.")
                    .since(rejected.get(0).stop()));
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
                        .remedy("Unless it has connected to another server, check that it runs and can reach this one.")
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
