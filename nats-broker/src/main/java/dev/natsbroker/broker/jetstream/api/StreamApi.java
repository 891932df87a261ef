package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.StreamAlternate;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.rules.StreamConfigRules;
import dev.natsbroker.broker.jetstream.stream.StreamOperations;
import dev.natsbroker.broker.json.Unsigned;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Creates, updates, deletes and purges streams, and returns stream info. Called on the control lane. */
final class StreamApi {
    private static final int STREAM = 2;
    private static final int SUBJECTS_MAX = 100_000;

    private final ApiContext context;
    private final ExtensionGuard guard;
    private final StreamAdmin admin;

    StreamApi(ApiContext context, ExtensionGuard guard, StreamAdmin admin) {
        this.context = context;
        this.guard = guard;
        this.admin = admin;
    }

    /** The endpoints. */
    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("STREAM.CREATE.*", "stream_create_response", this::create)
                        .atMetaLeader(),
                ApiEndpoint.of("STREAM.UPDATE.*", "stream_update_response", this::update)
                        .atMetaLeader(),
                ApiEndpoint.of("STREAM.INFO.*", "stream_info_response", this::info)
                        .alwaysWith(ListPage.ZERO),
                ApiEndpoint.of("STREAM.DELETE.*", "stream_delete_response", this::delete)
                        .atMetaLeader(),
                ApiEndpoint.of("STREAM.PURGE.*", "stream_purge_response", this::purge)
                        .alwaysWith(Map.of("purged", 0)));
    }

    private CompletionStage<ApiResponse> create(ApiRequest request) {
        StreamConfigRequest wanted = configOf(request);
        StreamConfigRules.checkCreateRequest(wanted.config(), request.token(STREAM));
        return guard.admit(request, wanted.config())
                .thenCompose(admitted -> admin.create(request.account(), wanted))
                .thenApply(created -> ApiResponse.of("stream_create_response")
                        .inline(created.info())
                        .optional("did_create", created.didCreate())
                        .build());
    }

    private CompletionStage<ApiResponse> update(ApiRequest request) {
        StreamConfigRequest wanted = configOf(request);
        return guard.admit(request, wanted.config())
                .thenCompose(admitted -> admin.update(request.account(), wanted, request.token(STREAM)))
                .thenApply(info ->
                        ApiResponse.of("stream_update_response").inline(info).build());
    }

    private static StreamConfigRequest configOf(ApiRequest request) {
        return StreamConfigRequest.read(request.body(), request.served().unknownFields());
    }

    private CompletionStage<ApiResponse> info(ApiRequest request) {
        JetStreamAccount account = request.account();
        List<StreamAlternate> alternates = admin.alternates(request.stream(STREAM));
        InfoRequest details = request.readIfJson(InfoRequest.class);
        StreamEntry entry = account.find(request.token(STREAM));
        if (entry == null) {
            return account.settled().thenApply(deleted -> {
                throw JetStreamError.STREAM_NOT_FOUND.toException();
            });
        }
        SubjectCounts subjects = new SubjectCounts();
        DeletedSequences deleted = new DeletedSequences();
        return entry.submit(consumers -> show(consumers.stream().operations(), details, subjects, deleted))
                .thenCompose(shown -> entry.submit(consumers -> consumers.whenShown(StreamInfos.of(consumers))))
                .thenApplyAsync(
                        info -> infoResponse(
                                StreamInfos.withAlternates(withLeader(shown(info)), alternates),
                                subjects,
                                deleted,
                                details.offset),
                        request.body().length > 0 ? context.writer() : context.lane());
    }

    private static CompletableFuture<Void> show(
            StreamOperations stream, InfoRequest details, SubjectCounts subjects, DeletedSequences deleted) {
        CompletableFuture<Void> shown = details.subjectsFilter.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : stream.subjects(details.subjectsFilter, subjects);
        return details.deletedDetails ? shown.thenCompose(done -> stream.deleted(deleted)) : shown;
    }

    private StreamInfo shown(StreamInfo info) {
        return StreamInfos.shown(info, context.serverVersion());
    }

    private StreamInfo withLeader(StreamInfo info) {
        return info.cluster() != null ? info : StreamInfos.withCluster(info, ClusterInfo.ledBy(context.serverName()));
    }

    private static ApiResponse infoResponse(
            StreamInfo info, SubjectCounts subjects, DeletedSequences deleted, long offset) {
        if (subjects.isEmpty()) {
            return ApiResponse.of("stream_info_response")
                    .inline(ListPage.ZERO)
                    .inline(StreamInfos.withDetails(info, Map.of(), deleted.first()))
                    .build();
        }
        ListPage<Integer> page = subjects.page(offset, SUBJECTS_MAX);
        return ApiResponse.of("stream_info_response")
                .inline(page.paging())
                .inline(StreamInfos.withDetails(info, subjects.of(page.items()), deleted.first()))
                .build();
    }

    private CompletionStage<ApiResponse> delete(ApiRequest request) {
        request.requireEmpty();
        return admin.delete(request.account(), request.token(STREAM))
                .thenApply(done -> ApiResponse.success("stream_delete_response"));
    }

    private CompletionStage<ApiResponse> purge(ApiRequest request) {
        JetStreamAccount account = request.account();
        PurgeRequest what = request.readIfJson(PurgeRequest.class);
        return account.require(request.token(STREAM))
                .submit(consumers -> consumers.stream().operations().purge(what.filter, what.seq, what.keep))
                .thenApply(purged -> ApiResponse.of("stream_purge_response")
                        .member("success", true)
                        .member("purged", purged.longValue())
                        .build());
    }

    private record InfoRequest(long offset, boolean deletedDetails, String subjectsFilter) {}

    private record PurgeRequest(
            @Unsigned long seq, String filter, @Unsigned long keep) {}
}
