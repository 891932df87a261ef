package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.cluster.StreamQueries;
import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.limits.AccountStreams;
import dev.natsbroker.broker.jetstream.info.StreamAlternate;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.model.Usage;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.rules.SilenceRequest;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.ClientCluster;
import dev.natsbroker.broker.message.LeafOrigin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The streams of a cluster: the meta leader decides in the catalog, and asks the leaders of the streams for their infos.
 *
 * @param context of the API
 * @param node this server
 */
record ClusterStreamAdmin(ApiContext context, ClusterNode node) implements StreamAdmin {

    private static final Duration ADOPTION_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(3);

    @Override
    public CompletableFuture<String> clusterOfClient(ApiRequest request, StreamConfig config) {
        LeafOrigin leaf = request.leafOrigin();
        return leaf != null
                ? CompletableFuture.completedFuture(leaf.cluster())
                : queries()
                        .originOf(
                                new StreamKey(request.served().name(), config.name()),
                                config,
                                request.header(ClientCluster.HEADER));
    }

    @Override
    public CompletableFuture<Created> create(
            JetStreamAccount account, StreamConfigRequest request, String cluster, @Nullable LeafOrigin leaf) {
        StreamKey key = new StreamKey(account.name(), request.config().name());
        boolean isNew = catalog().find(key) == null;
        CompletableFuture<?> joined = leaf != null && isNew
                ? queries().awaitJoined(leaf, request.config())
                : CompletableFuture.completedFuture(null);
        return joined.thenCompose(done -> decisions()
                        .create(account, request, cluster)
                        .exceptionallyCompose(failure -> isUnavailable(failure)
                                ? awaitCreation(account, request, key)
                                : CompletableFuture.failedFuture(failure)))
                .thenCompose(revision -> infoOf(key)
                        .exceptionallyCompose(failure -> isNew && isUnavailable(failure)
                                ? infoOfNew(key)
                                : CompletableFuture.failedFuture(failure)))
                .thenCompose(info -> awaitRouting(key).thenApply(known -> new Created(info, isNew)));
    }

    @Override
    public void requirePlaceForReplicatedConsumer(JetStreamAccount account, String stream) {
        node.requirePlaceForConsumer(new StreamKey(account.name(), stream));
    }

    private static boolean isUnavailable(Throwable failure) {
        return Retries.is(failure, JetStreamError.CLUSTER_NOT_AVAILABLE);
    }

    /** The next meta leader may commit what this one has proposed. Fails if it does not, or if a different stream has got the name. */
    private CompletableFuture<Long> awaitCreation(
            JetStreamAccount account, StreamConfigRequest request, StreamKey key) {
        return node.attempts()
                .await(forWrites(SUCCESSOR_TIMEOUT), () -> catalog().find(key) != null)
                .thenCompose(exists -> {
                    if (!exists) {
                        return Retries.unavailable();
                    }
                    decisions().admission(account).forCreate(request.config(), request.pedantic());
                    return CompletableFuture.completedFuture(catalog().revision());
                });
    }

    /** A stream that only lacks its first leader has been created, and is empty. One that its server cannot set up has not. */
    private CompletableFuture<String> infoOfNew(StreamKey key) {
        StreamRecord stream = catalog().require(key);
        StreamInfo empty = member().infos().ofOffline(stream);
        return queries()
                .offline(List.of(stream))
                .thenCompose(broken -> broken.isEmpty()
                        ? CompletableFuture.completedFuture(StreamQueries.json(empty, context.serverVersion()))
                        : Retries.unavailable());
    }

    /** The stream's leader checks the update against the consumers, which the catalog does not have. */
    @Override
    public CompletableFuture<String> update(
            JetStreamAccount account, StreamConfigRequest request, String name, @Nullable String expectedRevision) {
        StreamKey key = new StreamKey(account.name(), name);
        StreamConfig config = decisions().admission(account).forUpdate(request, name, expectedRevision);
        return queries()
                .check(catalog().require(key), config)
                .thenCompose(fits -> decisions().update(account, request, name, expectedRevision))
                .thenCompose(revision -> awaitRouting(key))
                .thenCompose(known -> infoOf(key));
    }

    /** The first partition and the retired stream decide how each server routes publishes, which the requester relies on from its response on. */
    private CompletableFuture<Void> awaitRouting(StreamKey key) {
        StreamRecord stream = catalog().find(key);
        Partition partition = stream == null ? null : Partition.in(stream.config());
        boolean decides =
                partition == null ? stream != null && Partition.isRetired(stream.config()) : partition.number() == 0;
        return decides ? queries().awaitKnownToAll(key) : CompletableFuture.completedFuture(null);
    }

    /** A stream without a leader can be silenced too, so that is only waited for if there is one. */
    @Override
    public CompletableFuture<?> silence(JetStreamAccount account, String name, SilenceRequest silence) {
        StreamKey key = new StreamKey(account.name(), name);
        return decisions()
                .silence(key, silence)
                .thenCompose(revision -> queries().infos(List.of(catalog().require(key))));
    }

    /** The stream's leader answers the query for its info when it has stopped the stream. */
    @Override
    public CompletableFuture<?> delete(JetStreamAccount account, String name) {
        StreamRecord stream = catalog().require(new StreamKey(account.name(), name));
        return decisions()
                .delete(stream.key())
                .thenCompose(revision -> queries().infos(List.of(stream)));
    }

    @Override
    public CompletableFuture<?> deleteAll(String account) {
        return decisions().deleteAll(account);
    }

    /** The meta leader restores the stream as a standalone server does. The cluster then adopts it, and moves it to where it belongs. */
    @Override
    public Restore admitRestore(
            JetStreamAccount account, StreamConfig requested, String cluster, @Nullable LeafOrigin leaf) {
        StreamKey key = new StreamKey(account.name(), requested.name());
        StreamConfig config = decisions().admission(account).forRestore(requested);
        if (leaf != null) {
            queries().requireJoined(leaf, config);
        }
        decisions().requirePlaceable(account.name(), config);
        return new Restore(config, restored -> adopt(restored, key), localInfo -> place(key, cluster));
    }

    @Override
    public CompletableFuture<?> awaitGatewayInterest() {
        return member().awaitGatewayInterest();
    }

    private CompletableFuture<?> adopt(StreamEntry restored, StreamKey key) {
        return member().adopt(restored)
                .thenCompose(offered -> node.attempts()
                        .await(forWrites(ADOPTION_TIMEOUT), () -> catalog().find(key) != null))
                .thenRun(() -> {
                    if (!catalog().require(key).created().equals(restored.created())) {
                        throw JetStreamError.STREAM_NAME_EXIST_RESTORE_FAILED.toException();
                    }
                });
    }

    /** If servers have left since the restore began, the stream stays here until there are enough. */
    private CompletableFuture<String> place(StreamKey key, String cluster) {
        return Retries.guarded(() -> new MoveDecisions(member().meta()).placeAdopted(key, cluster))
                .exceptionally(failure -> 0L)
                .thenCompose(revision -> infoOf(key));
    }

    @Override
    public AccountStreams streams(JetStreamAccount account) {
        return catalog().configsOf(account.name());
    }

    /** The catalog holds only what is committed. */
    @Override
    public CompletableFuture<Listing> list(JetStreamAccount account, List<StreamConfig> streams) {
        return CompletableFuture.completedFuture(new Listing(streams, page -> infosOf(account.name(), page.items())));
    }

    private CompletableFuture<Infos> infosOf(String account, List<StreamConfig> page) {
        List<StreamRecord> streams = page.stream()
                .map(config -> catalog().require(new StreamKey(account, config.name())))
                .toList();
        ClusterMember member = member();
        return queries()
                .listed(streams)
                .thenCompose(infos -> queries()
                        .offline(streams.stream()
                                .filter(stream ->
                                        !infos.containsKey(stream.config().name()))
                                .toList())
                        .thenApplyAsync(
                                offline -> infosOf(streams, infos, offline, member),
                                context.writer().of(account)));
    }

    /** A stream whose servers are offline is both shown and missing, as in nats-server. */
    private static Infos infosOf(
            List<StreamRecord> streams, Map<String, String> infos, Map<String, String> offline, ClusterMember member) {
        List<String> shown = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (StreamRecord stream : streams) {
            String info = infos.get(stream.config().name());
            if (info != null) {
                shown.add(info);
                continue;
            }
            missing.add(stream.config().name());
            if (stream.assignment().isOfflineIn(member.meta().livePeers())) {
                shown.add(GoJson.compactText(member.infos().ofOffline(stream)));
            }
        }
        return new Infos(shown, missing, offline);
    }

    @Override
    public List<Usage> usage(JetStreamAccount account) {
        return member().meta().livePeers().usage().stream()
                .filter(each -> each.account().equals(account.name()))
                .toList();
    }

    @Override
    public List<StreamAlternate> alternates(StreamKey stream) {
        return member().infos().alternatesOf(stream);
    }

    @Override
    public CompletableFuture<?> confirmLeadership(StreamKey stream) {
        return Retries.guarded(
                () -> queries().confirmLeadership(catalog().require(stream).key()));
    }

    @Override
    public boolean leads(StreamKey stream) {
        return queries().runsHere(stream);
    }

    /** No request reaches a handler before the server has joined its cluster. */
    @Override
    public ClusterMember member() {
        return Objects.requireNonNull(node.member());
    }

    private CompletableFuture<String> infoOf(StreamKey key) {
        return queries().info(key, context.serverVersion());
    }

    private StreamDecisions decisions() {
        return new StreamDecisions(member().meta());
    }

    private Duration forWrites(Duration timeout) {
        return member().meta().livePeers().diskPace().allow(timeout);
    }

    private Catalog catalog() {
        return member().meta().catalog();
    }

    private StreamQueries queries() {
        return member().queries();
    }

    @Override
    public CompletableFuture<List<RedriveOutcome>> offer(
            JetStreamAccount account, String stream, List<RedriveOffer> offers) {
        return queries().offer(new StreamKey(account.name(), stream), offers);
    }
}
