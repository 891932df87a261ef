package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.json.JsonName;
import java.util.Map;

/**
 * The record of a JetStream cluster's bootstrap. It never changes.
 *
 * @param id distinguishes this cluster from all others, also from one of the same name
 * @param initialMembers the names of the first servers, with the ids of their stores
 * @param firstLeader the server that bootstrapped it
 */
public record BootstrapRecord(
        String id, @JsonName("founders") Map<String, String> initialMembers, String firstLeader) {

    /** The id becomes the name of a directory. */
    public BootstrapRecord {
        if (!id.matches("[0-9a-f]{1,16}")) {
            throw new IllegalArgumentException("The id of a cluster has up to 16 hexadecimal digits, not: " + id);
        }
        initialMembers = SortedMaps.copyOf(initialMembers);
    }
}
