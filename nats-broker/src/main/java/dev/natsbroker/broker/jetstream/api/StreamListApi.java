package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.subject.SubjectSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Lists streams. Called on the control lane; the streams of a page are asked all at once, each on its lane. */
final class StreamListApi {
    /** Of all streams on a page. */
    static final int SUBJECTS_MAX = 200_000;

    private final ApiContext context;

    StreamListApi(ApiContext context) {
        this.context = context;
    }

    /** The endpoints. */
    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("STREAM.NAMES", "stream_names_response", this::names)
                        .alwaysWith(ListPage.ZERO + ",\"streams\":null")
                        .weighing(ApiEndpoint.MEDIUM),
                ApiEndpoint.of("STREAM.LIST", "stream_list_response", this::list)
                        .alwaysWith(ListPage.ZERO + ",\"streams\":null")
                        .weighing(ApiEndpoint.HEAVY));
    }

    /**
     * The streams of this moment, once it is durable which there are. What is decided later does not count: it may not be durable when the
     * answer is sent.
     */
    private static CompletionStage<ListPage<StreamEntry>> page(ApiRequest request, int limit) {
        JetStreamAccount account = request.account();
        ListPage.Request wanted = request.readIfJson(ListPage.Request.OF_STREAMS, new ListPage.Request());
        SubjectSet subject = SubjectSet.of(List.of(wanted.subject()));
        List<StreamEntry> streams = account.streams().stream()
                .filter(entry -> wanted.subject().isEmpty() || entry.subjects().overlaps(subject))
                .toList();
        return account.settled().thenApply(settled -> {
            List<StreamEntry> made =
                    streams.stream().filter(entry -> !entry.wasNeverMade()).toList();
            return ListPage.of(made, wanted.offset(), limit);
        });
    }

    private CompletionStage<ApiResponse> names(ApiRequest request) {
        return page(request, ListPage.NAMES).thenApply(page -> names(page, StreamEntry::name));
    }

    static <T> ApiResponse names(ListPage<T> page, Function<T, String> nameOf) {
        List<String> names = page.items().stream().map(nameOf).toList();
        ApiResponse.Builder response = ApiResponse.of("stream_names_response").members(page.members());
        return (names.isEmpty() ? response.members("\"streams\":null") : response.member("streams", names)).build();
    }

    private CompletionStage<ApiResponse> list(ApiRequest request) {
        Map<String, String> offline = request.account().offline();
        return page(request, ListPage.INFOS).thenCompose(page -> list(page, page.offset() == 0 ? offline : Map.of()));
    }

    private CompletionStage<ApiResponse> list(ListPage<StreamEntry> streams, Map<String, String> offline) {
        // A page of streams with very many subjects would be larger than what may wait for a client.
        ListPage<StreamEntry> page =
                streams.upTo(SUBJECTS_MAX, entry -> entry.config().subjects().size());
        List<CompletableFuture<Optional<StreamInfo>>> infos =
                page.items().stream().map(StreamListApi::infoIfThere).toList();
        return CompletableFuture.allOf(infos.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        all -> ApiResponse.of("stream_list_response")
                                .members(page.members())
                                .member(
                                        "streams",
                                        infos.stream()
                                                .map(CompletableFuture::join)
                                                .flatMap(Optional::stream)
                                                .toList())
                                .optional("missing", offline.isEmpty() ? null : offline.keySet())
                                .optional("offline", offline.isEmpty() ? null : offline)
                                .build(),
                        context.writer());
    }

    /** Nothing for a stream that could not be made after all. */
    private static CompletableFuture<Optional<StreamInfo>> infoIfThere(StreamEntry entry) {
        return entry.ask(consumers -> consumers.whenShown(Optional.of(StreamInfos.of(consumers, false, ""))))
                .thenCompose(info -> info)
                .exceptionally(failure -> Optional.empty());
    }
}
