package dev.natsbroker.broker.jetstream.peer.legacy;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.MetaEpoch;
import dev.natsbroker.broker.jetstream.peer.ServerProfile;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Tells which servers run an older release, and what that rules out. Callable from any thread. */
public final class OlderServers {
    private OlderServers() {}

    /** Whether a server runs version 0.2.0, which can only send all its files to other replicas. */
    public static boolean copiesFilesOnly(LivePeers peers, String server) {
        Heartbeat last = peers.lastOf(server);
        return last != null && last.replicas() == null;
    }

    /** Like {@link #copiesFilesOnly}, but also true for a server that has not been heard since this one started. */
    public static boolean mayCopyFilesOnly(LivePeers peers, String server) {
        Heartbeat last = peers.lastOf(server);
        return last == null || last.replicas() == null;
    }

    /** Whether the sender runs version 0.2.0, and so stays in the first epoch of the meta group, which this server has left. */
    public static boolean isLeftBehind(Heartbeat heartbeat, MetaEpoch own) {
        return heartbeat.replicas() == null && !own.equals(MetaEpoch.FIRST);
    }

    /**
     * Whether a server takes part in moves in place. The catalog supplies the version of a server that is down. For the other servers it may be
     * wrong: what this server stored while it ran version 0.2.0 lacks that field.
     */
    public static boolean movesInPlace(LivePeers peers, ServerRecord server) {
        String name = server.name();
        ServerProfile profile = peers.isOnline(name) ? profileOf(peers, server) : server.profile();
        return profile.importsStores() && !copiesFilesOnly(peers, name);
    }

    /** A server that was last known to run a release before 0.4.0, or null. */
    public static @Nullable String keepingNoMessages(LivePeers peers, Collection<ServerRecord> servers) {
        return servers.stream()
                .filter(server -> !server.removed() || peers.isOnline(server.name()))
                .filter(server -> !profileOf(peers, server).keepsMessages())
                .map(ServerRecord::name)
                .findFirst()
                .orElse(null);
    }

    /** Fails if a server runs version 0.2.0, which cannot read the state of dead letters and of order by key. */
    public static void requireExtensions(LivePeers peers, Collection<ServerRecord> servers) {
        for (ServerRecord server : servers) {
            boolean isOld = peers.isOnline(server.name())
                    ? copiesFilesOnly(peers, server.name())
                    : !server.profile().importsStores();
            if (isOld && !server.removed()) {
                throw JetStreamError.STREAM_GENERAL_ERROR.toException("server " + server.name()
                        + " runs release 0.2.0: upgrade it before you use dead letters or order by key");
            }
        }
    }

    /**
     * Fails with 10224 if a server that takes part in the rescue of a group runs version 0.2.0: as a member it would delete its replica instead
     * of handing it to the new group, and as any other server it would pass on a catalog that does not say what has to be kept.
     */
    public static void requireRescue(ServerRecord server) {
        if (!server.profile().importsStores()) {
            throw JetStreamError.CLUSTER_RESCUE.toException(upgradeOrStop(server.name()));
        }
    }

    /** Why an online server prevents a rescue of the meta group, or null. */
    public static @Nullable String objectionToMetaRescue(LivePeers peers) {
        return peers.online().keySet().stream()
                .filter(server -> copiesFilesOnly(peers, server))
                .findFirst()
                .map(OlderServers::upgradeOrStop)
                .orElse(null);
    }

    private static String upgradeOrStop(String server) {
        return "server '" + server + "' runs an older version: upgrade or stop it";
    }

    /** The profile that a server last reported; that of the catalog if it has not been heard since this one started. */
    private static ServerProfile profileOf(LivePeers peers, ServerRecord server) {
        Heartbeat last = peers.lastOf(server.name());
        return last == null ? server.profile() : last.profile();
    }
}
