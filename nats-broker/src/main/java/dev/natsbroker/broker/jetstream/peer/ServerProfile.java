package dev.natsbroker.broker.jetstream.peer;

import java.util.List;
import java.util.Objects;

/**
 * The properties of a server that matter for stream placement.
 *
 * @param store the id of its store, which changes when the disk is replaced
 * @param cluster the name of its cluster
 * @param tags its tags
 * @param memoryBytesMax its limit for memory streams
 * @param fileBytesMax its limit for file streams
 */
public record ServerProfile(String store, String cluster, List<String> tags, long memoryBytesMax, long fileBytesMax) {

    /** Copies the list. */
    public ServerProfile {
        Objects.requireNonNull(store);
        Objects.requireNonNull(cluster);
        tags = List.copyOf(tags);
    }

    /** Whether it has a tag, ignoring case. */
    public boolean hasTag(String tag) {
        return tags.stream().anyMatch(tag::equalsIgnoreCase);
    }
}
