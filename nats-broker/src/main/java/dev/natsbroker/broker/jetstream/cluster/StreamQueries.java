package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.PartitionSummary;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Placement;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.ClientCluster;
import dev.natsbroker.broker.message.LeafOrigin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queries streams on their leaders, and answers such queries for this server. Owned by the control lane. */
public final class StreamQueries {
    /**
     * A request for stream infos.
     *
     * @param revision the minimum catalog revision that the other server must have
     * @param version the version of the server that configurations show in their metadata; empty for none
     */
    private record InfoRequest(List<StreamKey> streams, long revision, String version) {}

    /** The infos as JSON, by the names of the streams. */
    private record Infos(Map<String, String> byName) {}

    private record SummaryRequest(List<StreamKey> streams) {}

    private record Summaries(Map<String, PartitionSummary> byName) {}

    private record Proposal(StreamKey stream, StreamConfig config) {}

    private record ConsumerName(StreamKey stream, String name) {}

    private record Origin(StreamKey stream, String cluster) {}

    private record Offers(StreamKey stream, List<RedriveOffer> offers) {}

    private record Outcomes(List<RedriveOutcome> outcomes) {}

    private static final Call<InfoRequest, Infos> INFOS = new Call<>("infos", InfoRequest.class, Infos.class);
    private static final Call<SummaryRequest, Summaries> SUMMARIES =
            new Call<>("summaries", SummaryRequest.class, Summaries.class);
    private static final Call<Proposal, Boolean> CHECK = new Call<>("check", Proposal.class, Boolean.class);
    private static final Call<ConsumerName, Boolean> CONSUMER =
            new Call<>("consumer", ConsumerName.class, Boolean.class);
    private static final Call<Origin, Boolean> ORIGIN = new Call<>("origin", Origin.class, Boolean.class);

    private static final Call<StreamKey, Boolean> BROKEN = new Call<>("broken", StreamKey.class, Boolean.class);

    private static final Call<Offers, Outcomes> OFFER = new Call<>("redrive-offer", Offers.class, Outcomes.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CHANGE_TIMEOUT = Duration.ofMillis(1_500);
    private static final Duration ORIGIN_TIMEOUT = Duration.ofSeconds(1);
    private static final int LAST_REPORTING_RELEASE = 10;

    private final ClusterContext cluster;
    private final Catalog catalog;
    private final StreamOwners streamOwners;
    private final Reconciler reconciler;
    private final Groups groups;
    private final Map<StreamKey, String> origins = new HashMap<>();

    private int undecided;

    StreamQueries(ClusterContext cluster, StreamOwners streamOwners, Reconciler reconciler, Groups groups) {
        this.cluster = cluster;
        this.catalog = cluster.catalog();
        this.streamOwners = streamOwners;
        this.reconciler = reconciler;
        this.groups = groups;
    }

    void start() {
        cluster.answer(INFOS, this::infosHere);
        cluster.answer(SUMMARIES, this::summariesHere);
        cluster.answer(BROKEN, key -> CompletableFuture.completedFuture(reconciler.isBroken(key)));
        cluster.answer(CHECK, asked -> checkHere(asked.stream, all -> all.requireFit(asked.config)));
        cluster.answer(CONSUMER, asked -> checkHere(asked.stream, all -> all.require(asked.name)));
        cluster.answer(OFFER, this::offerHere);
        cluster.answer(ORIGIN, origin -> {
            origins.put(origin.stream, origin.cluster);
            cluster.after(SHORT_TIMEOUT, () -> origins.remove(origin.stream));
            return CompletableFuture.completedFuture(true);
        });
    }

    /** Whether the stream runs on this server. */
    public boolean runsHere(StreamKey key) {
        return streamOwners.running(key) != null;
    }

    /** Completes once it is sure that this server still leads the stream, so that it knows every acknowledged message. */
    public CompletableFuture<Boolean> confirmLeadership(StreamKey key) {
        return cluster.onControl(streamOwners.require(key).streamOwner().confirm());
    }

    /** The info of a stream as JSON, once it runs as the catalog says. Waits briefly for a move to end. */
    public CompletableFuture<String> info(StreamKey key, String version) {
        return cluster.attempts()
                .await(SHORT_TIMEOUT, () -> MoveDecisions.Stage.of(catalog.find(key)) == null)
                .thenCompose(hasArrived -> cluster.attempts()
                        .repeat(
                                cluster.forWrites(TIMEOUT),
                                () -> ask(leaderOf(catalog.require(key)), List.of(key), version)
                                        .thenCompose(infos -> Optional.ofNullable(infos.get(key.name()))
                                                .map(CompletableFuture::completedFuture)
                                                .orElseGet(Retries::unavailable))));
    }

    /**
     * Completes when the servers that answer know the stream as this one does, and what they and the clusters behind their gateways have sent
     * before has arrived.
     */
    public CompletableFuture<Void> awaitKnownToAll(StreamKey key) {
        InfoRequest request = new InfoRequest(List.of(key), catalog.revision(), "");
        CompletableFuture<?> answers = CompletableFuture.allOf(cluster.livePeers().online().keySet().stream()
                .map(server -> cluster.ask(server, INFOS, request)
                        .thenCompose(infos -> new GatewayInterest(cluster).confirmAt(server))
                        .exceptionally(failure -> false))
                .toArray(CompletableFuture[]::new));
        return CompletableFuture.anyOf(answers, cluster.clusterClock().pause(SHORT_TIMEOUT, cluster.control()))
                .thenCompose(known -> new RequestDrain(cluster).await());
    }

    /** The infos of streams of one account as JSON, by their names; streams that no server serves are omitted. */
    public CompletableFuture<Map<String, String>> infos(List<StreamRecord> streams) {
        Map<String, String> all = new HashMap<>();
        return Retries.gather(
                all,
                byLeader(streams).entrySet().stream()
                        .map(led -> ask(led.getKey(), led.getValue(), "").thenAccept(all::putAll)));
    }

    /** The summaries of streams of one account, by their names; omits streams that no server serves. */
    public CompletableFuture<Map<String, PartitionSummary>> summaries(List<StreamRecord> streams) {
        Map<String, PartitionSummary> all = new HashMap<>();
        return Retries.gather(
                all,
                byLeader(streams).entrySet().stream()
                        .map(led -> cluster.ask(led.getKey(), SUMMARIES, new SummaryRequest(led.getValue()))
                                .thenAccept(found -> all.putAll(found.byName))));
    }

    private CompletableFuture<Summaries> summariesHere(SummaryRequest request) {
        Summaries found = new Summaries(new HashMap<>());
        return Retries.gather(
                found,
                request.streams.stream()
                        .map(streamOwners::running)
                        .filter(Objects::nonNull)
                        .map(entry -> entry.ask(PartitionSummary::of)
                                .thenAcceptAsync(
                                        summary -> found.byName.put(entry.name(), summary), cluster.control())));
    }

    private Map<String, List<StreamKey>> byLeader(List<StreamRecord> streams) {
        Map<String, List<StreamKey>> byLeader = new TreeMap<>();
        for (StreamRecord stream : streams) {
            String leader = leaderOf(stream);
            if (leader != null) {
                byLeader.computeIfAbsent(leader, server -> new ArrayList<>()).add(stream.key());
            }
        }
        return byLeader;
    }

    /** The infos for a stream list; waits briefly for streams that change leaders, because clients treat a missing stream as deleted. */
    public CompletableFuture<Map<String, String>> listed(List<StreamRecord> streams) {
        Map<String, String> all = new HashMap<>();
        Predicate<StreamRecord> isAwaited =
                stream -> !all.containsKey(stream.config().name())
                        && catalog.find(stream.key()) != null
                        && !stream.assignment().isOfflineIn(cluster.livePeers());
        return cluster.attempts()
                .repeat(
                        CHANGE_TIMEOUT,
                        () -> infos(streams.stream().filter(isAwaited).toList()).thenCompose(found -> {
                            all.putAll(found);
                            return streams.stream().anyMatch(isAwaited)
                                    ? Retries.unavailable()
                                    : CompletableFuture.completedFuture(all);
                        }))
                .exceptionally(failure -> all);
    }

    /** The streams that their server cannot set up, by name, with the reason. */
    public CompletableFuture<Map<String, String>> offline(List<StreamRecord> streams) {
        Map<String, String> reasons = new TreeMap<>();
        return Retries.gather(reasons, streams.stream().map(stream -> {
            String leader = leaderOf(stream);
            return cluster.ask(leader, BROKEN, stream.key()).thenAccept(isBroken -> {
                if (isBroken) {
                    reasons.put(stream.config().name(), "server " + leader + " cannot set it up, see its log");
                }
            });
        }));
    }

    /** The stream may have moved to another group since the caller has read its record. */
    private @Nullable String leaderOf(StreamRecord stream) {
        return Objects.requireNonNullElse(catalog.find(stream.key()), stream)
                .assignment()
                .leaderIn(cluster.livePeers());
    }

    private CompletableFuture<Map<String, String>> ask(
            @Nullable String server, List<StreamKey> streams, String version) {
        return cluster.askToWrite(server, INFOS, new InfoRequest(streams, catalog.revision(), version))
                .thenApply(Infos::byName);
    }

    private CompletableFuture<Infos> infosHere(InfoRequest request) {
        Predicate<StreamKey> isSettled = key -> catalog.revision() >= request.revision && reconciler.isSettled(key);
        return cluster.attempts()
                .await(SHORT_TIMEOUT, () -> request.streams.stream().allMatch(isSettled))
                .thenCompose(areAll -> infosOf(request.streams.stream().filter(isSettled), request.version));
    }

    private CompletableFuture<Infos> infosOf(Stream<StreamKey> keys, String version) {
        Infos infos = new Infos(new HashMap<>());
        return Retries.gather(
                infos,
                keys.map(streamOwners::running)
                        .filter(Objects::nonNull)
                        .map(entry -> entry.submit(consumers -> consumers.whenShown(StreamInfos.of(consumers)))
                                .thenAcceptAsync(
                                        info -> infos.byName.put(entry.name(), json(info, version)),
                                        cluster.control())));
    }

    /** An info as JSON, with the metadata of a server of this version; empty for none. */
    public static String json(StreamInfo info, String version) {
        return GoJson.compactText(version.isEmpty() ? info : StreamInfos.shown(info, version));
    }

    /** What this server's replica holds of a stream that has no leader; null if there is none here. */
    public @Nullable CompletableFuture<FollowedStream> infoOfReplica(StreamRecord stream) {
        return groups.followed(stream);
    }

    /** Fails if the consumers of a stream do not allow a new configuration, or if that cannot be determined. */
    public CompletableFuture<Boolean> check(StreamRecord stream, StreamConfig config) {
        if (!stream.assignment().isReplicated() && leaderOf(stream) == null) {
            throw JetStreamError.STREAM_OFFLINE.toException();
        }
        return config.consumerLimits().equals(stream.config().consumerLimits())
                ? CompletableFuture.completedFuture(true)
                : askLeader(stream.key(), CHECK, new Proposal(stream.key(), config));
    }

    /** Asks the leader of a stream, or its successor if it is changing. */
    private <Q> CompletableFuture<Boolean> askLeader(StreamKey key, Call<Q, Boolean> call, Q question) {
        return beforeDecision(cluster.attempts()
                .repeatWhileUnavailable(
                        CHANGE_TIMEOUT, () -> cluster.askToWrite(leaderOf(catalog.require(key)), call, question)));
    }

    private <T> CompletableFuture<T> beforeDecision(CompletableFuture<T> query) {
        undecided++;
        query.whenCompleteAsync((answer, failure) -> undecided--, cluster.control());
        return query;
    }

    /** Whether a request waits for a query, after which the meta leader has to decide it. */
    boolean holdUpDecisions() {
        return undecided > 0;
    }

    /** Runs a check, which throws its rejection, on the lane of a stream. */
    private CompletableFuture<Boolean> checkHere(StreamKey key, Consumer<StreamConsumers> check) {
        StreamEntry entry = streamOwners.running(key);
        return entry == null
                ? Retries.unavailable()
                : entry.ask(consumers -> {
                    check.accept(consumers);
                    return true;
                });
    }

    /** Fails if a stream has no such consumer, or if that cannot be determined: consumers are not in the catalog. */
    public CompletableFuture<Boolean> requireConsumer(StreamKey key, String name) {
        return askLeader(key, CONSUMER, new ConsumerName(key, name));
    }

    /** See {@link dev.natsbroker.broker.jetstream.redrive.DeadLetterOrigins#offer}. */
    public CompletableFuture<List<RedriveOutcome>> offer(StreamKey key, List<RedriveOffer> offers) {
        return cluster.askToWrite(leaderOf(catalog.require(key)), OFFER, new Offers(key, offers))
                .thenApply(Outcomes::outcomes);
    }

    private CompletableFuture<Outcomes> offerHere(Offers asked) {
        JetStreamAccount account = cluster.engine().account(asked.stream.account());
        StreamEntry stream = account == null ? null : account.find(asked.stream.name());
        return stream == null
                ? Retries.unavailable()
                : stream.submit(consumers -> consumers.offer(asked.offers)).thenApply(Outcomes::new);
    }

    /** Reports that a local client has requested a stream. Only needed beside release 0.10, which neither adds nor reads {@link ClientCluster}. */
    public void sendOrigin(StreamKey key) {
        if (serversOfRelease10().findAny().isPresent()) {
            cluster.askMetaLeader(ORIGIN, new Origin(key, cluster.name()));
        }
    }

    /**
     * The cluster that a new stream is placed in if it fits there; fails with 10008 if that is unknown.
     *
     * @param carried the {@link ClientCluster} of the request; null if it has none
     */
    public CompletableFuture<String> originOf(StreamKey key, StreamConfig config, @Nullable String carried) {
        String own = cluster.name();
        if (carried != null) {
            boolean hasJetStream = catalog.servers().values().stream()
                    .anyMatch(server -> server.profile().cluster().equals(carried));
            return CompletableFuture.completedFuture(hasJetStream ? carried : own);
        }
        Placement placement = config.placement();
        boolean isDecided = catalog.find(key) != null
                || (placement != null && !placement.cluster().isEmpty());
        boolean mayBeForeign = serversOfRelease10()
                .anyMatch(server ->
                        !server.isExtension() && !server.profile().cluster().equals(own));
        return isDecided || !mayBeForeign ? CompletableFuture.completedFuture(own) : reportedOriginOf(key);
    }

    private CompletableFuture<String> reportedOriginOf(StreamKey key) {
        return beforeDecision(cluster.attempts().await(ORIGIN_TIMEOUT, () -> origins.containsKey(key)))
                .thenApply(isTold -> {
                    String reported = origins.remove(key);
                    if (reported == null) {
                        ApiError usual = JetStreamError.CLUSTER_NOT_AVAILABLE.toError();
                        throw new ApiError(
                                        usual.code(),
                                        usual.errCode(),
                                        usual.description()
                                                + ": the client's cluster is unknown while another cluster runs"
                                                + " release 0.10; retry, or name a cluster in the stream's placement")
                                .toException();
                    }
                    return reported;
                });
    }

    private Stream<Heartbeat> serversOfRelease10() {
        return cluster.livePeers().online().values().stream()
                .filter(server -> server.release() <= LAST_REPORTING_RELEASE);
    }

    /** Like {@link #requireJoined}, but it waits briefly for servers that are joining. */
    public CompletableFuture<?> awaitJoined(LeafOrigin leaf, StreamConfig config) {
        return beforeDecision(
                        cluster.attempts().await(cluster.forWrites(CHANGE_TIMEOUT), () -> !isJoining(leaf, config)))
                .thenRun(() -> requireJoined(leaf, config));
    }

    /** Fails with 10005 if a stream would go to the hub only because the servers of its client's leaf node cluster have not joined yet. */
    public void requireJoined(LeafOrigin leaf, StreamConfig config) {
        if (isJoining(leaf, config)) {
            throw JetStreamError.CLUSTER_NO_PEERS.toException(
                    "no suitable peers for placement, peer offline: the leaf node cluster '" + leaf.cluster()
                            + "' has not joined the JetStream cluster of its hub; retry, check the leaf node connection of its system"
                            + " account, or name another cluster in the placement");
        }
    }

    private boolean isJoining(LeafOrigin leaf, StreamConfig config) {
        if (config.numReplicas() > leaf.serversMax() || isPlacedByRequest(leaf, config)) {
            return false;
        }
        int needed = Math.min(leaf.servers(), Math.max(1, config.numReplicas()));
        List<ServerRecord> known = catalog.servers().values().stream()
                .filter(server -> server.profile().cluster().equals(leaf.cluster()))
                .toList();
        long heard = known.stream()
                .filter(server -> server.removed() || cluster.livePeers().isOnline(server.name()))
                .count();
        return known.size() < needed || heard <= needed / 2;
    }

    /** Tags may select the hub on purpose. If only the leaf node has them, the placement fails with 10005 anyway. */
    private static boolean isPlacedByRequest(LeafOrigin leaf, StreamConfig config) {
        Placement placement = config.placement();
        if (placement == null) {
            return false;
        }
        return placement.cluster().isEmpty()
                ? !placement.tags().isEmpty()
                : !placement.cluster().equals(leaf.cluster());
    }
}
