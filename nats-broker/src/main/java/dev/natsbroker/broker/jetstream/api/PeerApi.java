package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.ServerRecord;
import dev.natsbroker.broker.jetstream.meta.StreamDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Changes which servers lead and hold streams. Called on the control lane. */
final class PeerApi {

    private static final int CONSUMER = 4;

    private final ClusterNode node;
    private final CatalogApi streams;

    PeerApi(ClusterNode node, CatalogApi streams) {
        this.node = node;
        this.streams = streams;
    }

    private ClusterMember member() {
        return ClusterEndpoints.memberOf(node);
    }

    private Catalog catalog() {
        return member().meta().catalog();
    }

    private MoveDecisions moves() {
        return new MoveDecisions(member().meta());
    }

    /** A consumer is led by the leader of its stream. */
    CompletionStage<ApiResponse> stepDown(ApiEndpoint endpoint, ApiRequest request) {
        request.guard();
        PeerRequest wanted = request.readIfJson(PeerRequest.STEP_DOWN, new PeerRequest());
        StreamKey key = endpoint.streamOf(request);
        return request.account()
                .require(key.name())
                .ask(consumers ->
                        request.tokenCount() > CONSUMER ? consumers.require(request.token(CONSUMER)) : consumers)
                .thenComposeAsync(
                        found -> member().stepDowns().stepDown(key, wanted.placement()),
                        node.attempts().owner())
                .thenApply(done -> StreamApi.success(endpoint.type()));
    }

    /** A consumer lives on the servers of its stream, so that the stream moves in both cases. */
    CompletionStage<ApiResponse> removePeer(ApiEndpoint endpoint, ApiRequest request) {
        request.guard();
        request.requireBody();
        PeerRequest wanted = request.read(PeerRequest.REMOVE, new PeerRequest());
        if (!wanted.namesServer()) {
            throw JetStreamError.BAD_REQUEST.toException();
        }
        StreamKey key = endpoint.streamOf(request);
        CompletableFuture<Boolean> found = request.tokenCount() > CONSUMER
                ? member().queries().requireConsumer(key, request.token(CONSUMER))
                : CompletableFuture.completedFuture(true);
        return found.thenCompose(exists -> moveOff(catalog().require(key), wanted))
                .thenApply(revision -> StreamApi.success(endpoint.type()));
    }

    private CompletableFuture<Long> moveOff(StreamRecord stream, PeerRequest wanted) {
        String server = wanted.serverAmong(stream.assignment().servers(), JetStreamError.CLUSTER_PEER_NOT_MEMBER);
        return moves().withinCluster(stream.key(), Set.of(server))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Retries.causeOf(failure) instanceof JetStreamException refusal
                                        && refusal.error().is(JetStreamError.CLUSTER_NO_PEERS)
                                ? JetStreamError.PEER_REMAP.toException()
                                : failure));
    }

    CompletionStage<ApiResponse> cancelMove(StreamKey key, String type) {
        return moves().cancel(key)
                .thenCompose(revision -> streams.info(type, key))
                .thenApply(ApiResponse.Builder::build);
    }

    /** What only the system account may ask. */
    List<ApiEndpoint> systemEndpoints() {
        return List.of(
                succeeding("META.LEADER.STEPDOWN", "meta_leader_stepdown_response", this::stepDownMeta),
                succeeding(
                        "SERVER.REMOVE",
                        "meta_server_remove_response",
                        request -> member().maintenance().remove(serverOf(request))),
                succeeding("SERVER.EVACUATE", "meta_server_evacuate_response", this::evacuate),
                ofSystem("ACCOUNT.PURGE.*", "account_purge_response", this::purge),
                ofSystem("ACCOUNT.STREAM.MOVE.*.*", "stream_update_response", this::move),
                ofSystem(
                        "ACCOUNT.STREAM.CANCEL_MOVE.*.*",
                        "stream_update_response",
                        request -> cancelMove(streamOf(request), "stream_update_response")));
    }

    private static ApiEndpoint ofSystem(String pattern, String type, ApiHandler handler) {
        return ApiEndpoint.of(pattern, type, handler).unguarded().answeredBy(ApiEndpoint.Scope.META, handler);
    }

    private static ApiEndpoint succeeding(
            String pattern, String type, Function<ApiRequest, CompletableFuture<?>> work) {
        return ofSystem(pattern, type, request -> work.apply(request).thenApply(done -> StreamApi.success(type)));
    }

    private CompletableFuture<?> stepDownMeta(ApiRequest request) {
        return member().leadership()
                .stepDownMeta(request.readIfJson(PeerRequest.STEP_DOWN, new PeerRequest())
                        .placement());
    }

    private ServerRecord serverOf(ApiRequest request) {
        request.requireBody();
        String name = request.read(PeerRequest.REMOVE, new PeerRequest())
                .serverAmong(catalog().serverNames(false), JetStreamError.CLUSTER_SERVER_NOT_MEMBER);
        return Objects.requireNonNull(catalog().servers().get(name));
    }

    private CompletableFuture<?> evacuate(ApiRequest request) {
        return moves().evacuate(serverOf(request).name());
    }

    private CompletionStage<ApiResponse> purge(ApiRequest request) {
        return new StreamDecisions(member().meta())
                .deleteAll(request.token(2))
                .thenApply(revision -> ApiResponse.of("account_purge_response")
                        .member("initiated", true)
                        .build());
    }

    private static StreamKey streamOf(ApiRequest request) {
        return new StreamKey(request.token(3), request.token(4));
    }

    private CompletionStage<ApiResponse> move(ApiRequest request) {
        PeerRequest wanted = request.read(PeerRequest.MOVE, new PeerRequest());
        StreamRecord stream = catalog().require(streamOf(request));
        return moves().offServer(stream.key(), serverToLeave(stream, wanted), wanted.tags())
                .thenCompose(revision -> streams.info("stream_update_response", stream.key()))
                .thenApply(ApiResponse.Builder::build);
    }

    /** A request without a server leaves the choice to the cluster, which takes one that lacks the tags if there is one. */
    private String serverToLeave(StreamRecord stream, PeerRequest wanted) {
        List<String> servers = stream.assignment().servers();
        if (!wanted.namesServer()) {
            return servers.stream()
                    .filter(name -> !wanted.tags().stream()
                            .allMatch(Objects.requireNonNull(catalog().servers().get(name))
                                    .profile()::hasTag))
                    .findFirst()
                    .orElse(servers.get(0));
        }
        List<String> known = catalog().servers().values().stream()
                .filter(server -> wanted.allowsCluster(server.profile().cluster()))
                .map(ServerRecord::name)
                .toList();
        String server = wanted.serverAmong(known, JetStreamError.CLUSTER_SERVER_NOT_MEMBER);
        if (!servers.contains(server)) {
            throw JetStreamError.CLUSTER_PEER_NOT_MEMBER.toException();
        }
        return server;
    }
}
