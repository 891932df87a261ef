package dev.natsbroker.broker.jetstream.model;

import static dev.natsbroker.broker.json.JsonType.TEXT;
import static dev.natsbroker.broker.json.JsonType.TEXTS;

import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import java.util.List;

/**
 * Restricts which servers may host a stream or consumer.
 *
 * @param cluster name of the cluster
 * @param tags tags that a server must have, or not have with a leading {@code !}
 * @param preferred the server that should lead; in step-down requests only
 */
public record Placement(String cluster, List<String> tags, String preferred) {
    static final JsonFields<Placement, Draft> FIELDS = JsonFields.<Placement, Draft>of()
            .optional("cluster", TEXT, Placement::cluster, (draft, value) -> draft.cluster = value)
            .optional("tags", TEXTS, Placement::tags, (draft, value) -> draft.tags = value)
            .optional("preferred", TEXT, Placement::preferred, (draft, value) -> draft.preferred = value)
            .build();

    /** For the fields of requests. */
    public static final JsonType<Placement> JSON = JsonType.object(FIELDS, Draft::new, Draft::finish);

    public Placement {
        tags = List.copyOf(tags);
    }

    /** The fields parsed so far. */
    static final class Draft {
        private String cluster = "";
        private List<String> tags = List.of();
        private String preferred = "";

        private Placement finish() {
            return new Placement(cluster, tags, preferred);
        }
    }
}
