package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.util.HashMap;
import java.util.Map;

/** What the streams of the catalog take of servers and groups, at one moment. */
final class Loads {

    private final Map<String, Integer> streams = new HashMap<>();
    private final Map<String, Long> reserved = new HashMap<>();
    private final Map<Long, Integer> ofGroups = new HashMap<>();

    /** Counts all streams but {@code placed}, and the reservations of those with its kind of storage. */
    Loads(Catalog catalog, String account, StreamConfig placed) {
        for (StreamRecord stream : catalog.streams()) {
            StreamConfig config = stream.config();
            if (!config.name().equals(placed.name()) || !stream.account().equals(account)) {
                stream.sites()
                        .forEach(site ->
                                add(site, config.storage() == placed.storage() ? Math.max(0, config.maxBytes()) : 0));
            }
        }
    }

    private void add(Site site, long bytes) {
        ofGroups.merge(site.group(), 1, Integer::sum);
        for (String server : site.servers()) {
            streams.merge(server, 1, Integer::sum);
            reserved.merge(server, bytes, Long::sum);
        }
    }

    int streamsOn(ServerRecord server) {
        return streams.getOrDefault(server.name(), 0);
    }

    int streamsIn(GroupRecord group) {
        return ofGroups.getOrDefault(group.id(), 0);
    }

    boolean hasSpace(ServerRecord server, StreamConfig config) {
        long max = config.storage() == StorageType.MEMORY
                ? server.profile().memoryBytesMax()
                : server.profile().fileBytesMax();
        return Math.max(1, config.maxBytes()) <= max - reserved.getOrDefault(server.name(), 0L);
    }
}
