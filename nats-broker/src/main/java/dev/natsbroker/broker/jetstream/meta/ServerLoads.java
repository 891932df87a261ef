package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The load that the catalog's streams put on servers and groups. Owned by the control lane. */
final class ServerLoads {
    private record Space(String server, StorageType storage) {}

    private final Map<String, Integer> streams = new HashMap<>();
    private final Map<Space, Long> reserved = new HashMap<>();
    private final Map<Long, Integer> ofGroups = new HashMap<>();

    /** Replaces the load of one stream by that of another; either may be null. */
    void replace(@Nullable StreamRecord before, @Nullable StreamRecord after) {
        if (before != null) {
            count(before, -1);
        }
        if (after != null) {
            count(after, 1);
        }
    }

    private void count(StreamRecord stream, int change) {
        StreamConfig config = stream.config();
        for (Assignment assignment : stream.assignments()) {
            ofGroups.merge(assignment.group(), change, Integer::sum);
            boolean takesSpace = assignment.equals(stream.assignment()) || !stream.movesInPlace();
            for (String server : takesSpace ? assignment.servers() : List.<String>of()) {
                streams.merge(server, change, Integer::sum);
                reserved.merge(new Space(server, config.storage()), change * Math.max(0, config.maxBytes()), Long::sum);
            }
        }
    }

    /** A copy that does not count a stream. */
    ServerLoads without(@Nullable StreamRecord stream) {
        ServerLoads copy = new ServerLoads();
        copy.streams.putAll(streams);
        copy.reserved.putAll(reserved);
        copy.ofGroups.putAll(ofGroups);
        copy.replace(stream, null);
        return copy;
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
        return Math.max(1, config.maxBytes())
                <= max - reserved.getOrDefault(new Space(server.name(), config.storage()), 0L);
    }
}
