package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.peer.LivePeers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a stream is stored.
 *
 * @param copy identifies the stored copy: the catalog revision that placed it
 * @param group the id of the group, or {@link #NO_GROUP} for a stream with one replica
 * @param servers the names of the servers that hold it, sorted
 */
public record Assignment(long copy, long group, List<String> servers) {

    /** The group id of a stream in a server's local journal. */
    public static final long NO_GROUP = 0;

    /** Whether a group holds it. */
    public boolean isReplicated() {
        return group != NO_GROUP;
    }

    /** Whether all of its servers are offline. */
    public boolean isOfflineIn(LivePeers livePeers) {
        return servers.stream().noneMatch(livePeers::isOnline);
    }

    /** The server that serves it as far as is known, or null. */
    public @Nullable String leaderIn(LivePeers livePeers) {
        if (isReplicated()) {
            return livePeers.leaderOf(group);
        }
        return livePeers.isOnline(servers.get(0)) ? servers.get(0) : null;
    }
}
