package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.limits.AccountStreams;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.Utf8Order;
import dev.natsbroker.broker.json.RawJson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists streams. Called on the control lane. */
record StreamListApi(ApiContext context, StreamAdmin admin) {
    /** Maximum number of subjects of all streams on a page. */
    private static final int SUBJECTS_MAX = 200_000;

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("STREAM.NAMES", "stream_names_response", this::names)
                        .alwaysWith(ListPage.none("streams", null))
                        .weighing(ApiEndpoint.MEDIUM)
                        .atMetaLeader(),
                ApiEndpoint.of("STREAM.LIST", "stream_list_response", this::list)
                        .alwaysWith(ListPage.none("streams", null))
                        .weighing(ApiEndpoint.HEAVY)
                        .atMetaLeader());
    }

    private CompletionStage<ApiResponse> names(ApiRequest request) {
        ListRequest wanted = request.readIfJson(ListRequest.class);
        return matching(request.account(), wanted.subject()).thenApply(listing -> {
            ListPage<StreamConfig> page = ListPage.of(listing.streams(), wanted.offset(), ListPage.NAMES);
            List<String> names = page.items().stream().map(StreamConfig::name).toList();
            return ApiResponse.of("stream_names_response")
                    .inline(page.paging())
                    .member("streams", names.isEmpty() ? null : names)
                    .build();
        });
    }

    /** A page of streams with very many subjects is cut short, or it would exceed what may be pending for a client. */
    private CompletionStage<ApiResponse> list(ApiRequest request) {
        ListRequest wanted = request.readIfJson(ListRequest.class);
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
                .inline(page.paging())
                .member("streams", streams.infos().stream().map(RawJson::new).toList())
                .optional("missing", streams.missing())
                .optional("offline", streams.offline())
                .build();
    }

    /** @param subject a filter for streams by subject, or empty */
    private record ListRequest(long offset, String subject) {}
}
