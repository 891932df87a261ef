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
 * @param importsStores false only from version 0.2.0; always sent, because 0.4.0 takes a server without it for one of that version
 * @param keepsMessages false only from versions before 0.4.0; always sent, because 0.4.0 and 0.5.0 hold features back for a server without it
 * @param keepsProducers whether its streams remember their producers; versions before 0.5.0 do not
 */
public record ServerProfile(
        String store,
        String cluster,
        List<String> tags,
        long memoryBytesMax,
        long fileBytesMax,
        boolean importsStores,
        boolean keepsMessages,
        boolean keepsProducers) {

    /** Copies the list. */
    public ServerProfile {
        Objects.requireNonNull(store);
        Objects.requireNonNull(cluster);
        tags = List.copyOf(tags);
    }

    /** A server of this version. */
    public ServerProfile(String store, String cluster, List<String> tags, long memoryBytesMax, long fileBytesMax) {
        this(store, cluster, tags, memoryBytesMax, fileBytesMax, true, true, true);
    }

    /** Whether it has a tag, ignoring case. */
    public boolean hasTag(String tag) {
        return tags.stream().anyMatch(tag::equalsIgnoreCase);
    }
}
