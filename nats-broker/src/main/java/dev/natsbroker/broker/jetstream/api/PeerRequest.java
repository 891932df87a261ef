package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Placement;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of a request about leaders and peers. Filled by the JSON reader. */
final class PeerRequest {

    static final JsonFields<PeerRequest, PeerRequest> STEP_DOWN = JsonFields.<PeerRequest, PeerRequest>of()
            .optional(
                    "placement",
                    JsonType.pointerTo(Placement.JSON),
                    request -> request.placement,
                    (request, value) -> request.placement = value)
            .build();

    static final JsonFields<PeerRequest, PeerRequest> REMOVE = JsonFields.<PeerRequest, PeerRequest>of()
            .field("peer", JsonType.TEXT, request -> request.server, (request, value) -> request.server = value)
            .optional("peer_id", JsonType.TEXT, request -> request.peerId, (request, value) -> request.peerId = value)
            .build();

    static final JsonFields<PeerRequest, PeerRequest> MOVE = JsonFields.<PeerRequest, PeerRequest>of()
            .optional("server", JsonType.TEXT, request -> request.server, (request, value) -> request.server = value)
            .optional("cluster", JsonType.TEXT, request -> request.cluster, (request, value) -> request.cluster = value)
            // All servers that share their streams have the same domain.
            .optional("domain", JsonType.TEXT, request -> "", (request, value) -> {})
            .optional("tags", JsonType.TEXTS, request -> request.tags, (request, value) -> request.tags = value)
            .build();

    private @Nullable Placement placement;
    private String server = "";
    private String peerId = "";
    private String cluster = "";
    private List<String> tags = List.of();

    /** Which server should lead, or null for any. */
    @Nullable
    Placement placement() {
        return placement;
    }

    /** The tags required of the servers that a stream moves to. */
    List<String> tags() {
        return tags;
    }

    boolean namesServer() {
        return !server.isEmpty() || !peerId.isEmpty();
    }

    /** Whether the requested server may be in this cluster. */
    boolean allowsCluster(String name) {
        return cluster.isEmpty() || cluster.equals(name);
    }

    /** The requested server among {@code names}, matched by name or id; fails with {@code otherwise} if there is none. */
    String serverAmong(Collection<String> names, JetStreamError otherwise) {
        String meant = peerId.isEmpty() ? server : peerId;
        return names.stream()
                .filter(name -> name.equals(meant) || ShortHash.of(name).equals(meant))
                .findFirst()
                .orElseThrow(otherwise::toException);
    }
}
