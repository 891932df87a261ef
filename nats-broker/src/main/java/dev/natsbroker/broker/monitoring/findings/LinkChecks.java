package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.monitoring.ServersView;
import java.util.List;
import java.util.Set;

/** Checks routes, gateways and the connections to hubs. */
record LinkChecks(Inspection inspection, ServersView servers) {
    private static final String CHECK_PEER =
            "Check that the other side runs, and that the configured URLs and credentials are correct."
                    + " This server's log shows why the connection fails.";

    void run() {
        routes();
        gateways();
        hubs();
        speed();
    }

    private void routes() {
        for (String name : servers.missingServers()) {
            inspection.add(
                    Affected.server(name)
                            .problem(FindingKind.SERVER_MISSING, "is unreachable")
                            .because("Server " + inspection.view().serverName() + " has no route to it.")
                            .remedy(
                                    "Start it, and check the network. If it is gone for good, take it out of the routes, and reload the configuration."));
        }
    }

    private void gateways() {
        GatewayOptions options = inspection.view().options().gateway();
        Set<String> connected = servers.gateways(false).outbound().keySet();
        for (GatewayOptions.Remote remote : options.remotes()) {
            if (!remote.name().equals(options.name()) && !connected.contains(remote.name())) {
                inspection.add(inspection
                        .server()
                        .part(remote.name())
                        .problem(FindingKind.GATEWAY_MISSING, "has no gateway to the cluster " + remote.name())
                        .because("Messages published on this server do not reach that cluster.")
                        .remedy(CHECK_PEER));
            }
        }
    }

    /** The connection of a remote with {@code hub: true} cannot be told from an accepted one. */
    private void hubs() {
        List<LeafRemoteOptions> remotes =
                inspection.view().options().leafNodes().remotes();
        List<LeafFigures> connections = servers.leafNodes(false);
        long missing = Math.max(
                remotes.size() - connections.size(),
                remotes.stream().filter(remote -> !remote.hub()).count()
                        - connections.stream().filter(LeafFigures::isSpoke).count());
        if (missing > 0) {
            inspection.add(inspection
                    .server()
                    .warning(
                            FindingKind.HUB_MISSING,
                            "has " + Phrases.count(missing, "leaf node remote") + " without a connection")
                    .because("No messages are exchanged with a server in leafnodes.remotes while it is not connected.")
                    .remedy(CHECK_PEER));
        }
    }

    private void speed() {
        String remedy = "Check the network between the servers, and the load of the receiver.";
        for (PeerFigures peer : ConnectedServers.of(servers)) {
            if (peer.pausedSeconds() > 0) {
                inspection.add(inspection
                        .server()
                        .part(peer.serverName())
                        .warning(FindingKind.SERVER_SLOW, "pauses the publishers that send to " + peer.serverName())
                        .because("The connection to " + peer.serverName() + " at " + peer.ip() + " has been full for "
                                + peer.pausedSeconds()
                                + " s. That also delays the other subscribers of these publishers.")
                        .remedy(remedy));
            }
        }
        for (PeerFigures peer : ConnectedServers.of(servers)) {
            if (ConnectionChecks.isMuch(peer.pendingBytes(), inspection.view())) {
                inspection.add(inspection
                        .server()
                        .part(peer.serverName())
                        .warning(FindingKind.SERVER_SLOW, "sends faster than " + peer.serverName() + " receives")
                        .because(Phrases.size(peer.pendingBytes()) + " are waiting to be sent to " + peer.serverName()
                                + '.')
                        .remedy(remedy));
            }
        }
        long closed = servers.slowPeers();
        inspection
                .view()
                .findingHistory()
                .lastSlowPeer(closed, inspection.now())
                .filter(seen -> inspection.isRecent(seen.dateAt(inspection.now())))
                .ifPresent(seen -> inspection.add(inspection
                        .server()
                        .warning(FindingKind.SERVER_SLOW, "has disconnected another server as a slow consumer")
                        .because(
                                "This has happened " + Phrases.count(closed, "time")
                                        + " since the server started. The pending messages were lost. The server's log names the disconnected servers.")
                        .remedy(remedy)));
    }
}
