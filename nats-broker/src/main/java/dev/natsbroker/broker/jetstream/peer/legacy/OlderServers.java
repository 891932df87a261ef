package dev.natsbroker.broker.jetstream.peer.legacy;

import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.ServerProfile;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Tells which servers run an older release, and what that rules out. Callable from any thread. */
public final class OlderServers {
    private OlderServers() {}

    /** A server that was last known to run a release before 0.4.0, or null. One that ran 0.2.0 may come back with 0.3.0. */
    public static @Nullable String keepingNoMessages(LivePeers peers, Collection<ServerRecord> servers) {
        return servers.stream()
                .filter(server -> !server.removed() || peers.isOnline(server.name()))
                .filter(server -> !profileOf(peers, server).keepsMessages())
                .map(ServerRecord::name)
                .findFirst()
                .orElse(null);
    }

    /** Whether a server that is online runs a release before 0.5.0. */
    public static boolean anyOnlineKeepsNoProducers(LivePeers peers) {
        return peers.online().values().stream()
                .anyMatch(heartbeat -> !heartbeat.profile().keepsProducers());
    }

    /** Whether a server may come back with such a release. A catalog that one of them has stored says so of all servers. */
    public static boolean anyMayKeepNoProducers(LivePeers peers, Collection<ServerRecord> servers) {
        return servers.stream()
                .anyMatch(
                        server -> !server.removed() && !profileOf(peers, server).keepsProducers());
    }

    /** The profile that a server last reported; that of the catalog if it has not been heard since this one started. */
    private static ServerProfile profileOf(LivePeers peers, ServerRecord server) {
        Heartbeat last = peers.lastOf(server.name());
        return last == null ? server.profile() : last.profile();
    }
}
