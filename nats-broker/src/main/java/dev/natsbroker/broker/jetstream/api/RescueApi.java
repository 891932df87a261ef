package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.MetaRescue;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The endpoints that recover from a lost quorum. Only the system account may use them, because a group holds streams of all accounts. Called
 * on the control lane.
 */
record RescueApi(StreamAdmin admin) {

    private static final String META_TYPE = "meta_rescue_response";
    private static final String STREAM_TYPE = "dev.natsbroker.api.v1.stream_rescue_response";

    private record MetaRequest(long quorumNeeded) {}

    private record StreamRequest(boolean dryRun, String server) {}

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("META.RESCUE", META_TYPE, this::rescueMeta)
                        .unguarded()
                        .atEveryServer(),
                ApiEndpoint.of(ApiRequest.OWN_PREFIX + "STREAM.RESCUE.*.*", STREAM_TYPE, this::rescueStream)
                        .unguarded()
                        .atMetaLeader());
    }

    /** Every server responds, so a rejection also names its server. */
    private CompletionStage<ApiResponse> rescueMeta(ApiRequest request) {
        MetaRescue rescue = admin.member().metaRescue();
        ApiResponse.Builder answer = ApiResponse.of(META_TYPE);
        JsonObject quorums = new JsonObject();
        try {
            request.requireLevel();
            request.requireBody();
            long quorum = request.read(MetaRequest.class).quorumNeeded;
            quorums.with("prev_quorum", rescue.lowerQuorum(quorum)).with("new_quorum", quorum);
        } catch (JetStreamException e) {
            answer.error(e.error());
        } catch (GoJsonException e) {
            answer.error(JetStreamError.INVALID_JSON.with(String.valueOf(e.getMessage())));
        }
        return CompletableFuture.completedFuture(
                answer.member("server", rescue.server().name())
                        .member("server_id", rescue.server().id())
                        .inline(quorums)
                        .build());
    }

    /** A mistyped {@code dry_run} must not be ignored, whatever the configuration says of unknown fields. */
    private CompletionStage<ApiResponse> rescueStream(ApiRequest request) {
        StreamRequest wanted = request.readStrictly(StreamRequest.class);
        return admin.member()
                .rescue(new StreamKey(request.token(4), request.token(5)), wanted.server, wanted.dryRun)
                .thenApply(report -> ApiResponse.of(STREAM_TYPE)
                        .member("rescued", !wanted.dryRun)
                        .inline(report)
                        .build());
    }
}
