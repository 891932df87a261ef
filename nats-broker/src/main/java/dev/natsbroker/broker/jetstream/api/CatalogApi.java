package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.cluster.StreamQueries;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.Utf8Order;
import dev.natsbroker.broker.jetstream.info.AccountTier;
import dev.natsbroker.broker.jetstream.meta.Admission;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.MetaContext;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.meta.Tier;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.model.Usage;
import dev.natsbroker.broker.jetstream.rules.StreamConfigRules;
import dev.natsbroker.broker.json.GoJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** What the meta leader answers about the streams of an account. Called on the control lane. */
final class CatalogApi {

    private static final int STREAM = 2;
    private static final Duration ADOPTION_TIMEOUT = Duration.ofSeconds(4);

    private final ApiContext context;
    private final ClusterNode node;

    CatalogApi(ApiContext context, ClusterNode node) {
        this.context = context;
        this.node = node;
    }

    private MetaContext meta() {
        return ClusterEndpoints.memberOf(node).meta();
    }

    private StreamQueries queries() {
        return ClusterEndpoints.memberOf(node).queries();
    }

    /** An answer with the info of a stream, once it runs as the catalog says. */
    CompletableFuture<ApiResponse.Builder> info(String type, StreamKey key) {
        return queries()
                .info(key, context.serverVersion())
                .thenApply(json -> ApiResponse.of(type).inline(json.getBytes(StandardCharsets.UTF_8)));
    }

    CompletionStage<ApiResponse> create(ApiRequest request) {
        StreamConfigRequest wanted =
                StreamConfigRequest.read(request.body(), request.served().unknownFields());
        StreamKey key = request.stream(STREAM);
        StreamConfigRules.checkCreateRequest(wanted.config(), key.name());
        boolean isNew = meta().catalog().find(key) == null;
        return queries()
                .originOf(key)
                .thenCompose(cluster -> new StreamDecisions(meta()).create(request.account(), wanted, cluster))
                .thenCompose(revision -> info("stream_create_response", key))
                .thenApply(response -> (isNew ? response.member("did_create", true) : response).build());
    }

    CompletionStage<ApiResponse> update(ApiRequest request) {
        StreamConfigRequest wanted =
                StreamConfigRequest.read(request.body(), request.served().unknownFields());
        StreamKey key = request.stream(STREAM);
        StreamConfig config = new Admission(meta().catalog(), request.account()).forUpdate(wanted, key.name());
        return queries()
                .check(meta().catalog().require(key), config)
                .thenCompose(fits -> new StreamDecisions(meta()).update(request.account(), wanted, key.name()))
                .thenCompose(revision -> info("stream_update_response", key))
                .thenApply(ApiResponse.Builder::build);
    }

    CompletionStage<ApiResponse> delete(ApiRequest request) {
        request.requireEmpty();
        StreamRecord stream = meta().catalog().require(request.stream(STREAM));
        return new StreamDecisions(meta())
                .delete(stream.key())
                .thenCompose(revision ->
                        queries().infos(List.of(stream))) // its leader answers when it has stopped the stream
                .thenApply(nothing -> StreamApi.success("stream_delete_response"));
    }

    /** The meta leader restores the stream as a single server does. The cluster then adopts it, and moves it to where it belongs. */
    CompletionStage<ApiResponse> restore(ApiRequest request) {
        StreamKey key = request.stream(STREAM);
        CompletableFuture<String> origin = queries().originOf(key);
        Consumer<StreamConfig> check = config -> {
            if (meta().catalog().find(key) != null) {
                throw JetStreamError.STREAM_NAME_EXIST_RESTORE_FAILED.toException();
            }
            new StreamDecisions(meta()).requireCreatable(request.account(), config);
        };
        return new RestoreApi(context).restore(request, check, (restored, alone) -> adopt(restored, key, origin));
    }

    private CompletableFuture<ApiResponse> adopt(
            StreamEntry restored, StreamKey key, CompletableFuture<String> origin) {
        Catalog catalog = meta().catalog();
        return ClusterEndpoints.memberOf(node)
                .adopt(restored)
                .thenCompose(offered -> node.attempts().await(ADOPTION_TIMEOUT, () -> catalog.find(key) != null))
                .thenCompose(isKnown -> {
                    if (!catalog.require(key).created().equals(restored.created())) {
                        throw JetStreamError.STREAM_NAME_EXIST_RESTORE_FAILED.toException();
                    }
                    // If servers have left since the restore began, it stays here until there are enough.
                    return origin.thenCompose(cluster -> new MoveDecisions(meta()).placeAdopted(key, cluster))
                            .exceptionally(failure -> 0L);
                })
                .thenCompose(revision -> info("stream_create_response", key))
                .thenApply(ApiResponse.Builder::build);
    }

    CompletionStage<ApiResponse> names(ApiRequest request) {
        return CompletableFuture.completedFuture(StreamListApi.names(
                page(request, ListPage.NAMES), stream -> stream.config().name()));
    }

    CompletionStage<ApiResponse> list(ApiRequest request) {
        ListPage<StreamRecord> page = page(request, ListPage.INFOS)
                .upTo(
                        StreamListApi.SUBJECTS_MAX,
                        stream -> stream.config().subjects().size());
        ClusterMember member = ClusterEndpoints.memberOf(node);
        return queries()
                .listed(page.items())
                .thenCompose(infos -> queries()
                        .offline(page.items().stream()
                                .filter(stream ->
                                        !infos.containsKey(stream.config().name()))
                                .toList())
                        .thenApplyAsync(offline -> listOf(page, infos, offline, member), context.writer()));
    }

    /** A stream whose servers are offline is both shown and missing, as with nats-server. */
    private static ApiResponse listOf(
            ListPage<StreamRecord> page, Map<String, String> infos, Map<String, String> offline, ClusterMember member) {
        StringJoiner shown = new StringJoiner(",", "\"streams\":[", "]");
        List<String> missing = new ArrayList<>();
        for (StreamRecord stream : page.items()) {
            String info = infos.get(stream.config().name());
            if (info != null) {
                shown.add(info);
                continue;
            }
            missing.add(stream.config().name());
            if (stream.assignment().isOfflineIn(member.meta().livePeers())) {
                shown.add(GoJson.compactText(member.catalogInfos().ofOffline(stream)));
            }
        }
        return ApiResponse.of("stream_list_response")
                .members(page.members())
                .members(shown.toString())
                .optional("missing", missing.isEmpty() ? null : missing)
                .optional("offline", offline.isEmpty() ? null : offline)
                .build();
    }

    private ListPage<StreamRecord> page(ApiRequest request, int limit) {
        ListPage.Request wanted = request.readIfJson(ListPage.Request.OF_STREAMS, new ListPage.Request());
        String account = request.account().name();
        List<StreamRecord> streams = new ArrayList<>(
                wanted.subject().isEmpty()
                        ? meta().catalog().streamsOf(account)
                        : meta().catalog().overlapping(account, List.of(wanted.subject())));
        streams.sort(Comparator.comparing(stream -> stream.config().name(), Utf8Order.INSTANCE));
        return ListPage.of(streams, wanted.offset(), limit);
    }

    CompletionStage<ApiResponse> accountInfo(ApiRequest request) {
        JetStreamAccount account = request.account();
        List<StreamRecord> streams = meta().catalog().streamsOf(account.name());
        List<Usage> usage = meta().livePeers().usage().stream()
                .filter(each -> each.account().equals(account.name()))
                .toList();
        return new AccountApi(context).info(request, (name, limits) -> {
            Tier tier = new Tier(account.resources().limits(), name == null ? 0 : replicasOf(name));
            return new AccountTier(
                    tier.stored(usage, true),
                    tier.stored(usage, false),
                    tier.maxBytes(streams, true),
                    tier.maxBytes(streams, false),
                    tier.count(streams),
                    tier.consumers(usage),
                    limits);
        });
    }

    /** No stream belongs to a tier with another name than R1 to R5. */
    private static int replicasOf(String tier) {
        return tier.matches("R[1-5]") ? Integer.parseInt(tier.substring(1)) : -1;
    }
}
