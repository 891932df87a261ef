package dev.natsbroker.broker.jetstream.peer;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How a group has begun that continues one without a majority: with the replica of one server, which admits the others.
 *
 * @param earlier the id of the group that has ended; for the meta group, of its {@link MetaEpoch}
 * @param initialMembers those of the earlier group
 * @param survivor the server whose replica counts
 * @param store the id of that server's store
 * @param isLossless whether that replica is sure to have all that was committed, so that the others can keep what they have
 */
public record Continuation(
        long earlier,
        @JsonProperty("founders") Map<String, String> initialMembers,
        String survivor,
        String store,
        boolean isLossless) {

    /** Copies the map. */
    public Continuation {
        initialMembers = Map.copyOf(initialMembers);
    }

    /** The founders of the new group: no store has such an id, so that no server begins its log with nothing. */
    public static Map<String, String> withoutStores(Collection<String> servers) {
        return servers.stream().collect(Collectors.toMap(server -> server, server -> ""));
    }
}
