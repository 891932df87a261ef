package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.MetaContext;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.SiblingGroups;
import dev.natsbroker.broker.jetstream.meta.StepDownDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Placement;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the leadership of a single stream without affecting the other streams of its group: the stream {@linkplain Move#inPlace moves in
 * place} to a sibling group that the successor leads. Owned by the control lane.
 */
public final class StreamStepDowns {
    private record TransferRequest(long group, String server) {}

    private static final Call<StepDownDecisions.Request, Long> ADD_GROUP =
            new Call<>("step-down-group", StepDownDecisions.Request.class, Long.class);
    private static final Call<StepDownDecisions.Request, Long> BEGIN =
            new Call<>("step-down", StepDownDecisions.Request.class, Long.class);
    private static final Call<TransferRequest, Boolean> TRANSFER_LEADERSHIP =
            new Call<>("hand-over", TransferRequest.class, Boolean.class);

    private static final Duration GROUP_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration CATALOG_TIMEOUT = Duration.ofMillis(500);
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(10);

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final LeadershipTransfer leadership;
    private final StreamQueries queries;
    private final Consumer<StreamKey> review;

    /** The streams that are stepping down, with their successors. */
    private final Map<StreamKey, String> leaving = new HashMap<>();

    /** @param review starts a stream again if it may run */
    StreamStepDowns(
            ClusterContext cluster,
            StreamOwners streamOwners,
            LeadershipTransfer leadership,
            StreamQueries queries,
            Consumer<StreamKey> review) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
        this.leadership = leadership;
        this.queries = queries;
        this.review = review;
    }

    void start(MetaContext meta) {
        cluster.answer(ADD_GROUP, new StepDownDecisions(meta)::addGroup);
        cluster.answer(BEGIN, new StepDownDecisions(meta)::begin);
        cluster.answer(InPlaceTarget.UNFREEZE, new MoveDecisions(meta)::unfreeze);
        cluster.answer(TRANSFER_LEADERSHIP, request -> {
            ReplicatedStreamOwner streamOwner = streamOwners.led().get(request.group);
            return streamOwner == null || !streamOwner.membership().successors().contains(request.server)
                    ? Retries.unavailable()
                    : leadership.stepDown(streamOwner, request.server);
        });
    }

    /** Completes when the other server serves the stream. */
    public CompletableFuture<Boolean> stepDown(StreamKey key, @Nullable Placement wanted) {
        if (!(streamOwners.require(key).streamOwner() instanceof ReplicatedStreamOwner streamOwner)) {
            return CompletableFuture.completedFuture(true);
        }
        StreamRecord stream = cluster.catalog().require(key);
        if (streamOwner.isHandingOver() || leaving.containsKey(key) || stream.movesInPlace()) {
            return Retries.unavailable();
        }
        SiblingGroups siblings = siblingsOf(stream);
        if (!siblings.areReachable()) {
            return leadership.stepDown(
                    streamOwner,
                    leadership.successors(streamOwner.membership(), wanted).get(0));
        }
        String successor = siblings.bestOf(
                leadership.successorsOfStream(
                        streamOwner.membership(), stream.assignment().copy(), wanted),
                leaving.values());
        boolean canMove = stream.move() == null && cluster.livePeers().leaderOf(MetaGroup.ID) != null;
        if (siblings.isAlone() && (siblings.ledBy(successor) == null || !canMove)) {
            return leadership.stepDown(streamOwner, successor);
        }
        if (!canMove) {
            throw (stream.move() == null
                            ? JetStreamError.CLUSTER_NOT_AVAILABLE
                            : JetStreamError.STREAM_MOVE_IN_PROGRESS)
                    .toException();
        }
        leaving.put(key, successor);
        return move(
                        stream,
                        new StepDownDecisions.Request(key, stream.assignment().copy(), successor))
                .whenComplete((done, failure) -> leaving.remove(key));
    }

    private SiblingGroups siblingsOf(StreamRecord stream) {
        return new SiblingGroups(cluster.catalog(), cluster.livePeers(), stream);
    }

    private CompletableFuture<Boolean> move(StreamRecord stream, StepDownDecisions.Request request) {
        return cluster.attempts()
                .repeat(GROUP_TIMEOUT, () -> provideGroup(stream, request))
                .thenCompose(
                        provided -> request.server().equals(stream.assignment().leaderIn(cluster.livePeers()))
                                ? CompletableFuture.completedFuture(true)
                                : begin(request).thenCompose(begun -> awaitArrival(request)));
    }

    /** Takes a step towards a group that the successor leads; fails until there is one. */
    private CompletableFuture<Boolean> provideGroup(StreamRecord stream, StepDownDecisions.Request request) {
        SiblingGroups siblings = siblingsOf(stream);
        if (siblings.ledBy(request.server()) != null
                || request.server().equals(stream.assignment().leaderIn(cluster.livePeers()))) {
            return CompletableFuture.completedFuture(true);
        }
        GroupRecord unused = siblings.unused();
        CompletableFuture<?> step = unused == null && siblings.mayGrow()
                ? cluster.askMetaLeader(ADD_GROUP, request).thenCompose(this::awaitCatalog)
                : transferLeadership(unused == null ? siblings.spare() : unused, request.server());
        return step.thenCompose(done -> Retries.unavailable());
    }

    private CompletableFuture<Boolean> transferLeadership(@Nullable GroupRecord group, String server) {
        return group == null
                ? Retries.unavailable()
                : cluster.ask(
                        cluster.livePeers().leaderOf(group.id()),
                        TRANSFER_LEADERSHIP,
                        new TransferRequest(group.id(), server));
    }

    private CompletableFuture<Boolean> awaitCatalog(long revision) {
        return cluster.attempts().await(CATALOG_TIMEOUT, () -> cluster.catalog().revision() >= revision);
    }

    /** The stream first serves its in-flight requests. Once withdrawn it has to stop, also if it then starts here again. */
    private CompletableFuture<Boolean> begin(StepDownDecisions.Request request) {
        StreamReplica copy = streamOwners.require(request.key()).copy();
        return cluster.onControl(copy.change(copy::withdraw))
                .thenCompose(withdrawn -> new RequestDrain(cluster).await())
                .thenCompose(drained ->
                        cluster.attempts().repeat(CATALOG_TIMEOUT, () -> cluster.askMetaLeader(BEGIN, request)))
                .thenCompose(this::awaitCatalog)
                .whenComplete((begun, failure) -> cluster.onControl(copy.change(copy::stop))
                        .whenComplete((stopped, rejection) -> review.accept(request.key())));
    }

    private CompletableFuture<Boolean> awaitArrival(StepDownDecisions.Request request) {
        StreamKey key = request.key();
        return cluster.attempts()
                .await(MOVE_TIMEOUT, () -> {
                    StreamRecord stream = cluster.catalog().find(key);
                    return stream == null
                            || !stream.movesInPlace()
                            || stream.assignment().copy() != request.copy();
                })
                .thenCompose(hasEnded -> {
                    if (cluster.catalog().require(key).assignment().copy() == request.copy()) {
                        throw JetStreamError.RAFT_GENERAL.toException(
                                "server \"" + request.server() + "\" did not take over, see its log");
                    }
                    return queries.infos(List.of(cluster.catalog().require(key)));
                })
                .thenApply(served -> true);
    }
}
