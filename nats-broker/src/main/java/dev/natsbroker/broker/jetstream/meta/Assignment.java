package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.peer.LivePeers;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a stream is stored.
 *
 * @param copy identifies the stored copy: the catalog revision that placed it
 * @param group the id of the group, or {@link #NO_GROUP} for a stream with one replica
 * @param servers the names of the servers that hold it, sorted
 * @param formerCopies the numbers of the copies that its latest step-downs have left, oldest first. Each holds a prefix of the stream
 */
public record Assignment(long copy, long group, List<String> servers, List<Long> formerCopies) {

    /** The group id of a stream in a server's local journal. */
    public static final long NO_GROUP = 0;

    private static final int FORMER_COPIES_MAX = 16;

    /** Versions before 0.4.0 list no former copies. */
    public Assignment {
        formerCopies = Objects.requireNonNullElse(formerCopies, List.of());
    }

    /** An assignment that no step-down has made. */
    public Assignment(long copy, long group, List<String> servers) {
        this(copy, group, servers, List.of());
    }

    /** The assignment that follows this one in another group of the same servers. */
    Assignment continuedAs(long nextCopy, long nextGroup) {
        List<Long> former = Stream.concat(formerCopies.stream(), Stream.of(copy))
                .skip(formerCopies.size() < FORMER_COPIES_MAX ? 0 : 1)
                .toList();
        return new Assignment(nextCopy, nextGroup, servers, former);
    }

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
