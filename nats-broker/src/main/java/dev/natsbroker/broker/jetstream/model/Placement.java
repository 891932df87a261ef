package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.OmitEmpty;
import java.util.List;

/**
 * Restricts which servers may host a stream or consumer.
 *
 * @param cluster name of the cluster
 * @param tags tags that a server must have, or not have with a leading {@code !}
 * @param preferred the server that should lead; in step-down requests only
 */
public record Placement(
        @OmitEmpty String cluster,
        @OmitEmpty List<String> tags,
        @OmitEmpty String preferred) {

    public Placement {
        tags = List.copyOf(tags);
    }
}
