package dev.natsbroker.broker.jetstream.peer.legacy;

import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.ReleaseNumber;
import dev.natsbroker.broker.jetstream.peer.ServerProfile;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Tells which servers run an older release, and what that rules out. Callable from any thread. */
public final class OlderServers {
    private static final ReleaseNumber WITHOUT_KEPT_MESSAGES = new ReleaseNumber(3);

    private OlderServers() {}

    /**
     * A server that was last known to run release 0.3.0, or null. A profile that 0.2.0 has stored does not count: its server can only come back
     * with a later release.
     */
    public static @Nullable String keepingNoMessages(LivePeers peers, Collection<ServerRecord> servers) {
        return servers.stream()
                .filter(server -> !server.removed() || peers.isOnline(server.name()))
                .filter(server -> ReleaseNumber.of(profileOf(peers, server)).equals(WITHOUT_KEPT_MESSAGES))
                .map(ServerRecord::name)
                .findFirst()
                .orElse(null);
    }

    /** The profile that a server last reported; that of the catalog if it has not been heard since this one started. */
    private static ServerProfile profileOf(LivePeers peers, ServerRecord server) {
        Heartbeat last = peers.lastOf(server.name());
        return last == null ? server.profile() : last.profile();
    }
}
