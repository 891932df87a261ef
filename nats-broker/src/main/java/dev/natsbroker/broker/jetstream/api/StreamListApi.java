package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.limits.AccountStreams;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.Utf8Order;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists streams. Called on the control lane. */
final class StreamListApi {
    /** Maximum number of subjects of all streams on a page. */
    private static final int SUBJECTS_MAX = 200_000;

    private final ApiContext context;
    private final StreamAdmin admin;

    StreamListApi(ApiContext context, StreamAdmin admin) {
        this.context = context;
        this.admin = admin;
    }

    /** The endpoints. */
    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("STREAM.NAMES", "stream_names_response", this::names)
                        .alwaysWith(ListPage.ZERO + ",\"streams\":null")
                        .weighing(ApiEndpoint.MEDIUM)
                        .atMetaLeader(),
                ApiEndpoint.of("STREAM.LIST", "stream_list_response", this::list)
                        .alwaysWith(ListPage.ZERO + ",\"streams\":null")
                        .weighing(ApiEndpoint.HEAVY)
                        .atMetaLeader());
    }

    private CompletionStage<ApiResponse> names(ApiRequest request) {
        ListPage.Request wanted = request.readIfJson(ListPage.Request.OF_STREAMS, new ListPage.Request());
        return matching(request.account(), wanted.subject()).thenApply(listing -> {
            ListPage<StreamConfig> page = ListPage.of(listing.streams(), wanted.offset(), ListPage.NAMES);
            List<String> names = page.items().stream().map(StreamConfig::name).toList();
            ApiResponse.Builder response =
                    ApiResponse.of("stream_names_response").members(page.members());
            return (names.isEmpty() ? response.members("\"streams\":null") : response.member("streams", names)).build();
        });
    }

    /** A page of streams with very many subjects is cut short, or it would exceed what may be pending for a client. */
    private CompletionStage<ApiResponse> list(ApiRequest request) {
        ListPage.Request wanted = request.readIfJson(ListPage.Request.OF_STREAMS, new ListPage.Request());
        return matching(request.account(), wanted.subject()).thenCompose(listing -> {
            ListPage<StreamConfig> page = ListPage.of(listing.streams(), wanted.offset(), ListPage.INFOS)
                    .upTo(SUBJECTS_MAX, stream -> stream.subjects().size());
            return listing.infos().apply(page).thenApplyAsync(infos -> response(page, infos), context.writer());
        });
    }

    /** The streams that match a subject, or all for an empty subject, sorted by name. */
    private CompletableFuture<StreamAdmin.Listing> matching(JetStreamAccount account, String subject) {
        AccountStreams streams = admin.streams(account);
        List<StreamConfig> found =
                new ArrayList<>(subject.isEmpty() ? streams.all() : streams.overlapping(List.of(subject)));
        found.sort(Comparator.comparing(StreamConfig::name, Utf8Order.INSTANCE));
        return admin.list(account, found);
    }

    private static ApiResponse response(ListPage<StreamConfig> page, StreamAdmin.Infos streams) {
        return ApiResponse.of("stream_list_response")
                .members(page.members())
                .members("\"streams\":[" + String.join(",", streams.infos()) + ']')
                .optional("missing", streams.missing().isEmpty() ? null : streams.missing())
                .optional("offline", streams.offline().isEmpty() ? null : streams.offline())
                .build();
    }
}
