package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.cluster.FollowedStream;
import dev.natsbroker.broker.jetstream.cluster.RequestHandover;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.UnknownOutcomeException;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this server handles a request, since every JetStream server of a cluster receives all of them. A stream's leader responds
 * for the stream and its consumers, the meta leader for everything else. Without such a leader, a request waits for one, and a {@link RequestHandover} has it executed once. Owned by the
 * control lane.
 */
final class ClusterDispatch {
    /**
     * What the servers of a cluster subscribe to in each account. Pull requests and direct gets are omitted, so that they go to one server
     * only, and find no responders if none serves them.
     */
    static final List<String> SUBJECTS = List.of(
            "INFO",
            "STREAM.>",
            "CONSUMER.CREATE.>",
            "CONSUMER.DURABLE.>",
            "CONSUMER.NAMES.>",
            "CONSUMER.LIST.>",
            "CONSUMER.INFO.>",
            "CONSUMER.PENDING.>",
            "CONSUMER.DELETE.>",
            "CONSUMER.PAUSE.>",
            "CONSUMER.UNPIN.>",
            "CONSUMER.RESET.>",
            "CONSUMER.LEADER.>",
            "CONSUMER.PEER.>");

    /** How much longer than the timeouts below a request waits during an election: together less than the five seconds of most clients. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

    /** Below the two seconds of the most impatient clients. */
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);
    /** Shorter, so that a replica can report a leaderless stream before the other servers reject the request. */
    private static final Duration REPLICA_TIMEOUT = Duration.ofMillis(1_200);

    private static final Duration OFFLINE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofMillis(500);
    private static final int WAITING_MAX = 1_024;
    private static final int WAITING_BYTES_MAX = 16 << 20;

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private enum Leader {
        SELF,
        OTHER,
        NONE
    }

    private final ApiContext context;
    private final ClusterNode node;
    private final ExtensionGuard guard;
    private final BiConsumer<ApiEndpoint, ApiRequest> queue;
    private final SharedLimit waiting = new SharedLimit(WAITING_MAX);
    private final SharedLimit waitingBytes = new SharedLimit(WAITING_BYTES_MAX);

    /** @param queue receives the requests that this server handles */
    ClusterDispatch(
            ApiContext context, ClusterNode node, ExtensionGuard guard, BiConsumer<ApiEndpoint, ApiRequest> queue) {
        this.context = context;
        this.node = node;
        this.guard = guard;
        this.queue = queue;
    }

    void take(ApiEndpoint endpoint, ApiRequest request) {
        String conflict = node.conflict();
        if (conflict != null) {
            rejectInConflict(endpoint, request, conflict);
            return;
        }
        ClusterMember member = node.member();
        if (member != null && request.origin() != null && placesStream(endpoint)) {
            member.queries().sendOrigin(endpoint.streamOf(request));
        }
        Received received = new Received(endpoint, request);
        if (member != null) {
            member.requests().keep(received, endpoint.isRepeatable());
        }
        switch (leaderFor(endpoint, request)) {
            case SELF -> answer(received);
            case NONE -> awaitLeader(received);
            case OTHER -> {}
        }
    }

    /** Two clusters share no leader, so only the client's server responds. */
    private void rejectInConflict(ApiEndpoint endpoint, ApiRequest request, String conflict) {
        if (request.origin() != null && !node.isAnsweredByOthers()) {
            ApiError usual = JetStreamError.CLUSTER_NOT_AVAILABLE.toError();
            ApiError error = new ApiError(usual.code(), usual.errCode(), conflict);
            queue.accept(endpoint.answeredBy(same -> CompletableFuture.failedFuture(error.toException())), request);
        }
    }

    /** Whether another server is the meta leader, and so sends the responses that any server could send. */
    boolean leavesToMetaLeader() {
        ClusterMember member = node.member();
        return member != null && otherIn(member.meta().livePeers().leaderOf(MetaGroup.ID)) == Leader.OTHER;
    }

    private Leader leaderFor(ApiEndpoint endpoint, ApiRequest request) {
        ClusterMember member = node.member();
        if (member == null) {
            return Leader.NONE;
        }
        StreamRecord stream = streamOf(endpoint, request);
        if (stream == null) {
            boolean isOwn =
                    member.meta().group().isLeader() && !member.leadership().leavesRequestsOf(MetaGroup.ID)
                            || endpoint.scope() == ApiEndpoint.Scope.SERVER;
            return isOwn ? Leader.SELF : otherIn(member.elections().workingLeaderOf(MetaGroup.ID));
        }
        if (member.queries().runsHere(stream.key())) {
            return member.leadership().leavesRequestsOf(stream.assignment().group()) ? Leader.NONE : Leader.SELF;
        }
        if (stream.frozenAt() != 0) {
            return Leader.NONE;
        }
        Assignment assignment = stream.assignment();
        return otherIn(
                assignment.isReplicated()
                        ? member.elections().workingLeaderOf(assignment.group())
                        : assignment.leaderIn(member.meta().livePeers()));
    }

    private Leader otherIn(@Nullable String leader) {
        return leader == null || leader.equals(context.serverName()) ? Leader.NONE : Leader.OTHER;
    }

    /** The stream whose leader responds; null if the meta leader does, which also reports unknown streams. */
    private @Nullable StreamRecord streamOf(ApiEndpoint endpoint, ApiRequest request) {
        ClusterMember member = node.member();
        return member == null || endpoint.scope() != ApiEndpoint.Scope.STREAM
                ? null
                : member.meta().catalog().find(endpoint.streamOf(request));
    }

    /** The stream may stop while the request waits for its turn: that must not look as if it was deleted. */
    private void answer(Received received) {
        ApiEndpoint.Handler handler = received.endpoint.handler().arrived(received.request);
        queue.accept(received.endpoint.answeredBy(same -> execute(received, handler)), received.request);
    }

    private CompletionStage<ApiResponse> execute(Received received, ApiEndpoint.Handler handler) {
        if (received.state != State.OPEN) {
            return CompletableFuture.completedFuture(ApiResponse.SILENT);
        }
        if (leaderFor(received.endpoint, received.request) != Leader.SELF) {
            return leaveToSuccessor(received);
        }
        received.state = State.EXECUTED;
        StreamRecord stream = streamOf(received.endpoint, received.request);
        CompletionStage<ApiResponse> response = handler.handle(received.request);
        return stream == null
                ? response
                : response.exceptionallyComposeAsync(
                        failure -> hasMetHandover(received, stream, failure)
                                ? leaveToSuccessor(received)
                                : CompletableFuture.failedFuture(failure),
                        context.lane());
    }

    /**
     * A stream that stops for a handover commits and answers all that it has executed, and rejects the rest in one of these ways. If an election
     * ends its term first, the successor may commit what it has executed.
     */
    private boolean hasMetHandover(Received received, StreamRecord before, Throwable failure) {
        StreamRecord now = streamOf(received.endpoint, received.request);
        return (Retries.is(failure, JetStreamError.CLUSTER_NOT_AVAILABLE)
                        || Retries.is(failure, JetStreamError.STREAM_NOT_FOUND))
                && (received.endpoint.isRepeatable() || !(Retries.causeOf(failure) instanceof UnknownOutcomeException))
                && !received.hasMetHandover
                && now != null
                && now.created().equals(before.created())
                && (joined().leadership().isHandingOver(now)
                        || now.assignment().copy() != before.assignment().copy());
    }

    private CompletionStage<ApiResponse> leaveToSuccessor(Received received) {
        received.state = State.OPEN;
        received.hasMetHandover = true;
        received.isOwn = true;
        awaitLeader(received);
        return CompletableFuture.completedFuture(ApiResponse.SILENT);
    }

    private CompletableFuture<?> awaitLeader(Received received) {
        ApiEndpoint endpoint = received.endpoint;
        ApiRequest request = received.request;
        String account = request.served().name();
        if (!waiting.allows(account, 1) || !waitingBytes.allows(account, 1)) {
            reject(received);
            return DONE;
        }
        StreamRecord stream = streamOf(endpoint, request);
        ClusterMember member = node.member();
        Set<String> online =
                member == null ? Set.of() : member.meta().livePeers().online().keySet();
        waiting.add(account, 1);
        waitingBytes.add(account, request.size());
        if (member == null) { // only a member can tell the leader what its client may do
            node.attempts()
                    .await(ELECTION_TIMEOUT.plus(TIMEOUT), () -> node.member() != null)
                    .thenRun(() -> guard.arrived(request));
        }
        Set<String> reached = node.routedServers();
        BooleanSupplier hasLeader = () -> lookForLeader(received);
        CompletableFuture<?> handled = node.attempts()
                .await(ELECTION_TIMEOUT, () -> hasLeader.getAsBoolean() || !expectsLeader(stream))
                .thenCompose(isOver -> node.attempts().await(timeoutFor(stream), hasLeader))
                .thenCompose(isFound -> {
                    waiting.add(account, -1);
                    waitingBytes.add(account, -request.size());
                    Leader leader = leaderFor(endpoint, request);
                    if (received.state != State.OPEN) {
                        return DONE;
                    } else if (leader == Leader.SELF) {
                        return answerUnlessExecuted(received, online);
                    } else if (leader == Leader.NONE) {
                        reject(received);
                    } else if (received.isOwn) {
                        return passOn(received);
                    } else if (hasMissedMetaLeader(endpoint, request, reached)) {
                        request.publishAgain();
                    }
                    return DONE;
                });
        if (received.isOwn) {
            joined().requests().track(handled);
        }
        return handled;
    }

    /** This server may be elected and hand over again while the request waits. */
    private boolean lookForLeader(Received received) {
        ClusterMember member = node.member();
        received.isOwn |=
                member != null && member.leadership().isHandingOver(streamOf(received.endpoint, received.request));
        return leaderFor(received.endpoint, received.request) != Leader.NONE;
    }

    /** @param online the servers that may have led when the request arrived; empty if this one did not know them */
    private CompletableFuture<Void> answerUnlessExecuted(Received received, Set<String> online) {
        if (received.endpoint.isRepeatable()) {
            answer(received);
            return DONE;
        }
        CompletableFuture<Boolean> question =
                online.isEmpty() ? Retries.unavailable() : joined().requests().isExecutedByAny(online, received);
        return question.handle((isExecuted, failure) -> {
            if (failure != null) {
                reject(received);
            } else if (!isExecuted) {
                answer(received);
            }
            return null;
        });
    }

    private CompletableFuture<Void> passOn(Received received) {
        StreamRecord stream = streamOf(received.endpoint, received.request);
        LivePeers peers = joined().meta().livePeers();
        String successor = stream == null
                ? peers.leaderOf(MetaGroup.ID)
                : stream.assignment().leaderIn(peers);
        return joined().requests().passTo(successor, received).thenAccept(isTaken -> {
            if (!isTaken) {
                rejectLate(received.endpoint, received.request);
            }
        });
    }

    /** Whether a leader is being elected for this stream, or for null the meta leader, the first one of a new cluster included. */
    private boolean expectsLeader(@Nullable StreamRecord stream) {
        ClusterMember member = node.member();
        if (member == null || stream == null) {
            return member == null || member.elections().expectsLeaderOf(MetaGroup.ID);
        }
        return stream.assignment().isReplicated()
                && !isOffline(stream)
                && member.elections().expectsLeaderOf(stream.assignment().group());
    }

    /** The clients of a server that has just started may be faster than its routes. */
    private boolean hasMissedMetaLeader(ApiEndpoint endpoint, ApiRequest request, Set<String> reached) {
        String leader = joined().elections().workingLeaderOf(MetaGroup.ID);
        return request.origin() != null
                && endpoint.isRepeatable()
                && streamOf(endpoint, request) == null
                && leader != null
                && !reached.contains(leader)
                && node.routedServers().contains(leader);
    }

    /**
     * The successor may not have the request. If it responds all the same, its response arrives first.
     */
    private void rejectLate(ApiEndpoint endpoint, ApiRequest request) {
        node.attempts()
                .clusterClock()
                .after(
                        SUCCESSOR_TIMEOUT,
                        context.lane(),
                        () -> queue.accept(endpoint.answeredBy(same -> Retries.unavailable()), request));
    }

    private Duration timeoutFor(@Nullable StreamRecord stream) {
        if (stream != null && isOffline(stream)) {
            return OFFLINE_TIMEOUT;
        }
        return stream != null && stream.assignment().servers().contains(context.serverName())
                ? REPLICA_TIMEOUT
                : TIMEOUT;
    }

    private boolean isOffline(StreamRecord stream) {
        return stream.assignment().isOfflineIn(joined().meta().livePeers());
    }

    private void reject(Received received) {
        ApiEndpoint endpoint = received.endpoint;
        if (received.state == State.OPEN) {
            received.state = State.REJECTED;
            queue.accept(
                    endpoint.answeredBy(same -> withoutLeader(endpoint, streamOf(endpoint, same))), received.request);
        }
    }

    private CompletionStage<ApiResponse> withoutLeader(ApiEndpoint endpoint, @Nullable StreamRecord stream) {
        if (stream != null && isOffline(stream)) {
            throw (endpoint.pattern().startsWith("CONSUMER.INFO.")
                            ? JetStreamError.CONSUMER_OFFLINE
                            : JetStreamError.STREAM_OFFLINE)
                    .toException();
        }
        CompletableFuture<FollowedStream> info =
                stream != null && endpoint.pattern().startsWith("STREAM.INFO.")
                        ? joined().queries().infoOfReplica(stream)
                        : null;
        return info == null
                ? Retries.unavailable()
                : info.thenApplyAsync(
                        shown -> ApiResponse.of(endpoint.type())
                                .inline(ListPage.ZERO)
                                .inline(shown.info())
                                .build(),
                        context.lane());
    }

    /** Only a cluster member knows the streams. */
    private ClusterMember joined() {
        return Objects.requireNonNull(node.member());
    }

    private static boolean placesStream(ApiEndpoint endpoint) {
        return endpoint.pattern().startsWith("STREAM.CREATE.")
                || endpoint.pattern().startsWith("STREAM.RESTORE.") && endpoint.scope() == ApiEndpoint.Scope.META;
    }

    /** What this server has done with a request. */
    private enum State {
        OPEN,
        EXECUTED,
        REJECTED
    }

    private final class Received implements RequestHandover.Request {
        private final ApiEndpoint endpoint;
        private final ApiRequest request;
        private State state = State.OPEN;
        private boolean hasMetHandover;
        private @Nullable String key;

        /** Whether the other servers may have left it to this one, which then has to answer it or pass it on. */
        private boolean isOwn;

        Received(ApiEndpoint endpoint, ApiRequest request) {
            this.endpoint = endpoint;
            this.request = request;
        }

        @Override
        public String key() {
            if (key == null) {
                key = RequestReports.keyOf(request) + ' ' + Arrays.hashCode(request.body());
            }
            return key;
        }

        @Override
        public int size() {
            return request.size();
        }

        @Override
        public boolean isExecuted() {
            return state == State.EXECUTED;
        }

        /** The former leader may have learned of this server's role first. */
        @Override
        public CompletableFuture<Boolean> resume() {
            isOwn = true;
            return node.attempts()
                    .await(SUCCESSOR_TIMEOUT, () -> state != State.OPEN || leaderFor(endpoint, request) != Leader.OTHER)
                    .thenCompose(isTaken -> isTaken && state == State.OPEN
                            ? awaitLeader(this).thenApply(handled -> true)
                            : CompletableFuture.completedFuture(isTaken));
        }
    }
}
