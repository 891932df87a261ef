package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.JsonWritable;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The target of a stream that is being moved. Immutable.
 *
 * @param created when the move began
 * @param name the name of the cluster
 * @param servers the names of the servers that will hold it
 * @param originReplicas how many replicas it had before
 */
public record DesiredCluster(Instant created, String name, List<String> servers, int originReplicas)
        implements JsonWritable {

    private record Server(String name, String peer) {}

    @Override
    public Object asJson() {
        return new JsonObject()
                .with("created", created)
                .withNonEmpty("name", name)
                .withNonEmpty(
                        "replicas",
                        servers.stream()
                                .map(each -> new Server(each, ShortHash.of(each)))
                                .toList())
                .with("origin", Map.of("replicas", originReplicas));
    }
}
