package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Placement;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Changes which servers lead and hold streams. Called on the control lane. */
record PeerApi(ApiContext context, StreamAdmin admin) {
    private static final int STREAM = 3;
    private static final int CONSUMER = 4;

    /** What an account may request for its own streams. A standalone server rejects it before any other check. */
    List<ApiEndpoint> endpoints() {
        return List.of(
                succeeding("STREAM.LEADER.STEPDOWN.*", "stream_leader_stepdown_response", this::stepDown),
                succeeding("CONSUMER.LEADER.STEPDOWN.*.*", "consumer_leader_stepdown_response", this::stepDown),
                succeeding("STREAM.PEER.REMOVE.*", "stream_remove_peer_response", this::removePeer)
                        .atMetaLeader(),
                succeeding("STREAM.PEER.EVACUATE.*", "stream_evacuate_peer_response", this::removePeer)
                        .atMetaLeader(),
                succeeding("CONSUMER.PEER.REMOVE.*.*", "consumer_remove_peer_response", this::removePeer)
                        .atMetaLeader(),
                succeeding("CONSUMER.PEER.EVACUATE.*.*", "consumer_evacuate_peer_response", this::removePeer)
                        .atMetaLeader(),
                moving(
                        "STREAM.CANCEL_MOVE.*",
                        "stream_cancel_move_response",
                        request -> cancelMove(request.stream(2))));
    }

    /** What only the system account may request. */
    List<ApiEndpoint> systemEndpoints() {
        return List.of(
                succeeding("META.LEADER.STEPDOWN", "meta_leader_stepdown_response", this::stepDownMeta)
                        .atMetaLeader(),
                succeeding("SERVER.REMOVE", "meta_server_remove_response", this::removeServer)
                        .atMetaLeader(),
                succeeding("SERVER.EVACUATE", "meta_server_evacuate_response", this::evacuate)
                        .atMetaLeader(),
                moving("ACCOUNT.STREAM.MOVE.*.*", "stream_update_response", this::move),
                moving(
                        "ACCOUNT.STREAM.CANCEL_MOVE.*.*",
                        "stream_cancel_move_response",
                        request -> cancelMove(streamOf(request))));
    }

    private static ApiEndpoint succeeding(
            String pattern, String type, Function<ApiRequest, CompletableFuture<?>> work) {
        return ApiEndpoint.of(
                        pattern, type, request -> work.apply(request).thenApply(done -> ApiResponse.success(type)))
                .unguarded();
    }

    /** An endpoint that responds with the info of the stream whose assignment it has changed. */
    private ApiEndpoint moving(String pattern, String type, Function<ApiRequest, CompletableFuture<StreamKey>> work) {
        ApiEndpoint.Handler handler = request -> work.apply(request)
                .thenCompose(stream -> member().queries().info(stream, context.serverVersion()))
                .thenApply(info -> ApiResponse.of(type, info));
        return ApiEndpoint.of(pattern, type, handler).unguarded().atMetaLeader();
    }

    private ClusterMember member() {
        return admin.member();
    }

    private Catalog catalog() {
        return member().meta().catalog();
    }

    private MoveDecisions moves() {
        return new MoveDecisions(member().meta());
    }

    /** A consumer is led by the leader of its stream. */
    private CompletableFuture<?> stepDown(ApiRequest request) {
        ClusterMember member = member();
        request.guard();
        StepDownRequest wanted = request.readIfJson(StepDownRequest.class);
        StreamKey key = request.stream(STREAM);
        return request.account()
                .require(key.name())
                .ask(consumers ->
                        request.tokenCount() > CONSUMER ? consumers.require(request.token(CONSUMER)) : consumers)
                .thenComposeAsync(found -> member.leadership().stepDown(key, wanted.placement()), context.lane());
    }

    /** A consumer is stored on the servers of its stream, so the stream moves in both cases. */
    private CompletableFuture<?> removePeer(ApiRequest request) {
        ClusterMember member = member();
        request.guard();
        request.requireBody();
        PeerRequest wanted = request.read(PeerRequest.Remove.class);
        if (!wanted.namesServer()) {
            throw JetStreamError.BAD_REQUEST.toException();
        }
        StreamKey key = request.stream(STREAM);
        CompletableFuture<Boolean> found = request.tokenCount() > CONSUMER
                ? member.queries().requireConsumer(key, request.token(CONSUMER))
                : CompletableFuture.completedFuture(true);
        return found.thenCompose(exists -> moveOff(catalog().require(key), wanted));
    }

    private CompletableFuture<Long> moveOff(StreamRecord stream, PeerRequest wanted) {
        String server = wanted.serverAmong(stream.assignment().servers(), JetStreamError.CLUSTER_PEER_NOT_MEMBER);
        return moves().withinCluster(stream.key(), Set.of(server))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Retries.is(failure, JetStreamError.CLUSTER_NO_PEERS)
                                ? JetStreamError.PEER_REMAP.toException()
                                : failure));
    }

    private CompletableFuture<StreamKey> cancelMove(StreamKey stream) {
        return moves().cancel(stream).thenApply(revision -> stream);
    }

    private CompletableFuture<?> stepDownMeta(ApiRequest request) {
        return member().leadership()
                .stepDownMeta(request.readIfJson(StepDownRequest.class).placement());
    }

    private ServerRecord serverOf(ApiRequest request) {
        request.requireBody();
        String name = request.read(PeerRequest.Remove.class)
                .serverAmong(catalog().serverNames(false), JetStreamError.CLUSTER_SERVER_NOT_MEMBER);
        return Objects.requireNonNull(catalog().servers().get(name));
    }

    private CompletableFuture<?> evacuate(ApiRequest request) {
        return moves().evacuate(serverOf(request).name());
    }

    private CompletableFuture<?> removeServer(ApiRequest request) {
        return member().maintenance().remove(serverOf(request));
    }

    private static StreamKey streamOf(ApiRequest request) {
        return new StreamKey(request.token(3), request.token(4));
    }

    private CompletableFuture<StreamKey> move(ApiRequest request) {
        PeerRequest.Move wanted = request.read(PeerRequest.Move.class);
        StreamRecord stream = catalog().require(streamOf(request));
        return moves().offServer(stream.key(), serverToLeave(stream, wanted), wanted.tags())
                .thenApply(revision -> stream.key());
    }

    /** A request without a server leaves the choice to the cluster, which takes one that lacks the tags if there is one. */
    private String serverToLeave(StreamRecord stream, PeerRequest.Move wanted) {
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

    /** @param placement which server should lead, or null for any */
    private record StepDownRequest(@Nullable Placement placement) {}

    /** A request that names a server, by its name or its id. */
    private interface PeerRequest {
        record Remove(String peer, String peerId) implements PeerRequest {

            @Override
            public String server() {
                return peerId.isEmpty() ? peer : peerId;
            }
        }

        /**
         * @param domain without effect: all servers that share their streams have the same
         * @param tags required of the servers that the stream moves to
         */
        record Move(String server, String cluster, String domain, List<String> tags) implements PeerRequest {

            /** Whether the requested server may be in this cluster. */
            boolean allowsCluster(String name) {
                return cluster.isEmpty() || cluster.equals(name);
            }
        }

        /** Empty for none. */
        String server();

        default boolean namesServer() {
            return !server().isEmpty();
        }

        /** The requested server among {@code names}; fails with {@code otherwise} if there is none. */
        default String serverAmong(Collection<String> names, JetStreamError otherwise) {
            return names.stream()
                    .filter(name -> name.equals(server()) || ShortHash.of(name).equals(server()))
                    .findFirst()
                    .orElseThrow(otherwise::toException);
        }
    }
}
