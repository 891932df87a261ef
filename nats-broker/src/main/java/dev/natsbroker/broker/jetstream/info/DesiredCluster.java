package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import java.time.Instant;
import java.util.List;

/**
 * The target of a stream that is being moved. Immutable.
 *
 * @param created when the move began
 * @param name the name of the cluster
 * @param servers the names of the servers that will hold it
 * @param originReplicas how many replicas it had before
 */
public record DesiredCluster(Instant created, String name, List<String> servers, int originReplicas) {

    private static final JsonType<String> SERVER = JsonType.object(JsonFields.<String, Void>of()
            .field("name", JsonType.TEXT, server -> server)
            .field("peer", JsonType.TEXT, ShortHash::of)
            .build());

    private static final JsonType<Integer> ORIGIN = JsonType.object(JsonFields.<Integer, Void>of()
            .field("replicas", JsonType.SMALL_INT, replicas -> replicas)
            .build());

    static final JsonType<DesiredCluster> JSON = JsonType.object(JsonFields.<DesiredCluster, Void>of()
            .field("created", JsonType.TIME, DesiredCluster::created)
            .optional("name", JsonType.TEXT, DesiredCluster::name)
            .optional("replicas", JsonType.listOf(SERVER), DesiredCluster::servers)
            .field("origin", ORIGIN, DesiredCluster::originReplicas)
            .build());
}
