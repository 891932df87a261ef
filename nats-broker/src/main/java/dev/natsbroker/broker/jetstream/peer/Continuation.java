package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.json.JsonName;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The origin of a group that continues one that lost its majority: it starts from one server's replica, which then admits the others.
 *
 * @param earlier the id of the group that has ended; for the meta group, of its {@link MetaEpoch}
 * @param initialMembers the initial members of the earlier group
 * @param survivor the server whose replica counts
 * @param store the id of that server's store
 * @param isLossless whether that replica is sure to have all that was committed, so that the others can keep what they have
 */
public record Continuation(
        long earlier,
        @JsonName("founders") Map<String, String> initialMembers,
        String survivor,
        String store,
        boolean isLossless) {

    /** Copies the map. */
    public Continuation {
        initialMembers = SortedMaps.copyOf(initialMembers);
    }

    /** The initial members of the new group, with an id that no store has, so that no server bootstraps an empty log. */
    public static Map<String, String> withoutStores(Collection<String> servers) {
        return servers.stream().collect(Collectors.toMap(server -> server, server -> ""));
    }
}
