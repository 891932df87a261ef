package dev.natsbroker.broker.jetstream.peer;

import java.util.List;
import java.util.Objects;

/**
 * What decides whether a stream may be placed on a server.
 *
 * @param store the id of its store, which is another one after the disk was replaced
 * @param cluster the name of its cluster
 * @param tags its tags
 * @param memoryBytesMax how much it may hold of memory streams
 * @param fileBytesMax how much it may hold of file streams
 * @param importsStores whether it takes part in moves in place; version 0.2.0 does not
 */
public record ServerProfile(
        String store,
        String cluster,
        List<String> tags,
        long memoryBytesMax,
        long fileBytesMax,
        boolean importsStores) {

    /** Copies the list. */
    public ServerProfile {
        Objects.requireNonNull(store);
        Objects.requireNonNull(cluster);
        tags = List.copyOf(tags);
    }

    /** A server of this version. */
    public ServerProfile(String store, String cluster, List<String> tags, long memoryBytesMax, long fileBytesMax) {
        this(store, cluster, tags, memoryBytesMax, fileBytesMax, true);
    }

    /** Whether it has a tag, in any case of letters. */
    public boolean hasTag(String tag) {
        return tags.stream().anyMatch(tag::equalsIgnoreCase);
    }
}
