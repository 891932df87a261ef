package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.MetaRescue;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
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

    /** The body of a rescue request. Filled by the JSON reader. */
    private static final class Wanted {
        static final JsonFields<Wanted, Wanted> OF_META = JsonFields.<Wanted, Wanted>of()
                .field("quorum_needed", JsonType.INT, wanted -> wanted.quorum, (wanted, value) -> wanted.quorum = value)
                .build();
        static final JsonFields<Wanted, Wanted> OF_STREAM = JsonFields.<Wanted, Wanted>of()
                .optional(
                        "dry_run", JsonType.BOOL, wanted -> wanted.isDryRun, (wanted, value) -> wanted.isDryRun = value)
                .optional("server", JsonType.TEXT, wanted -> wanted.server, (wanted, value) -> wanted.server = value)
                .build();

        private long quorum;
        private boolean isDryRun;
        private String server = "";
    }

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
        String quorums = "";
        try {
            request.requireLevel();
            request.requireBody();
            long quorum = request.read(Wanted.OF_META, new Wanted()).quorum;
            quorums = "\"prev_quorum\":" + rescue.lowerQuorum(quorum) + ",\"new_quorum\":" + quorum;
        } catch (JetStreamException e) {
            answer.error(e.error());
        } catch (GoJsonException e) {
            answer.error(JetStreamError.INVALID_JSON.with(String.valueOf(e.getMessage())));
        }
        return CompletableFuture.completedFuture(
                answer.member("server", rescue.server().name())
                        .member("server_id", rescue.server().id())
                        .members(quorums)
                        .build());
    }

    /** A mistyped {@code dry_run} must not be ignored, whatever the configuration says of unknown fields. */
    private CompletionStage<ApiResponse> rescueStream(ApiRequest request) {
        Wanted wanted = request.isEmpty()
                ? new Wanted()
                : GoJsonReader.read(request.body(), GoJsonReader.Unknown.REJECT, Wanted.OF_STREAM, new Wanted());
        return admin.member()
                .rescue(new StreamKey(request.token(4), request.token(5)), wanted.server, wanted.isDryRun)
                .thenApply(report -> ApiResponse.of(STREAM_TYPE)
                        .member("rescued", !wanted.isDryRun)
                        .inline(GoJson.compact(report))
                        .build());
    }
}
