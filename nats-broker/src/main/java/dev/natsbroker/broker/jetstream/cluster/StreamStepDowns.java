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
 * Gives one stream that this server leads another leader, and leaves its neighbours alone: it {@linkplain Move#inPlace moves in place} to a sibling
 * group that the successor leads. Owned by the control lane.
 */
public final class StreamStepDowns {
    private record GroupHandOver(long group, String server) {}

    private static final Call<StepDownDecisions.Request, Long> ADD_GROUP =
            new Call<>("step-down-group", StepDownDecisions.Request.class, Long.class);
    private static final Call<StepDownDecisions.Request, Long> BEGIN =
            new Call<>("step-down", StepDownDecisions.Request.class, Long.class);
    private static final Call<GroupHandOver, Boolean> HAND_OVER =
            new Call<>("hand-over", GroupHandOver.class, Boolean.class);

    private static final Duration GROUP_PATIENCE = Duration.ofSeconds(4);
    private static final Duration CATALOG_PATIENCE = Duration.ofMillis(500);
    private static final Duration MOVE_PATIENCE = Duration.ofSeconds(10);

    private final ClusterContext cluster;
    private final StreamOwners homes;
    private final LeadershipTransfer leadership;
    private final StreamQueries inquiries;
    private final Consumer<StreamKey> review;

    /** The streams that are stepping down, with their successors. */
    private final Map<StreamKey, String> leaving = new HashMap<>();

    /** @param review starts a stream again if it may run */
    StreamStepDowns(
            ClusterContext cluster,
            StreamOwners homes,
            LeadershipTransfer leadership,
            StreamQueries inquiries,
            Consumer<StreamKey> review) {
        this.cluster = cluster;
        this.homes = homes;
        this.leadership = leadership;
        this.inquiries = inquiries;
        this.review = review;
    }

    void start(MetaContext meta) {
        cluster.answer(ADD_GROUP, new StepDownDecisions(meta)::addGroup);
        cluster.answer(BEGIN, new StepDownDecisions(meta)::begin);
        cluster.answer(InPlaceTarget.THAW, new MoveDecisions(meta)::thaw);
        cluster.answer(HAND_OVER, request -> {
            ReplicatedStreamOwner home = homes.led().get(request.group);
            return home == null || !home.seat().successors().contains(request.server)
                    ? Retries.unavailable()
                    : leadership.stepDown(home, request.server);
        });
    }

    /** Completes when the other server serves the stream. */
    public CompletableFuture<Boolean> stepDown(StreamKey key, @Nullable Placement wanted) {
        if (!(homes.require(key).home() instanceof ReplicatedStreamOwner home)) {
            return CompletableFuture.completedFuture(true);
        }
        StreamRecord stream = cluster.catalog().require(key);
        if (home.isHandingOver() || leaving.containsKey(key) || stream.movesInPlace()) {
            return Retries.unavailable();
        }
        SiblingGroups siblings = siblingsOf(stream);
        if (!siblings.areReachable()) {
            return leadership.stepDown(
                    home, leadership.successors(home.seat(), wanted).get(0));
        }
        String successor = siblings.bestOf(
                leadership.successorsOfStream(home.seat(), stream.site().copy(), wanted), leaving.values());
        boolean canMove = stream.move() == null && cluster.roster().leaderOf(MetaGroup.ID) != null;
        if (siblings.isAlone() && (siblings.ledBy(successor) == null || !canMove)) {
            return leadership.stepDown(home, successor);
        }
        if (!canMove) {
            throw (stream.move() == null
                            ? JetStreamError.CLUSTER_NOT_AVAILABLE
                            : JetStreamError.STREAM_MOVE_IN_PROGRESS)
                    .toException();
        }
        leaving.put(key, successor);
        return move(stream, new StepDownDecisions.Request(key, stream.site().copy(), successor))
                .whenComplete((done, failure) -> leaving.remove(key));
    }

    private SiblingGroups siblingsOf(StreamRecord stream) {
        return new SiblingGroups(cluster.catalog(), cluster.roster(), stream);
    }

    private CompletableFuture<Boolean> move(StreamRecord stream, StepDownDecisions.Request request) {
        return cluster.attempts()
                .repeat(GROUP_PATIENCE, () -> provideGroup(stream, request))
                .thenCompose(provided -> request.server().equals(stream.site().leaderIn(cluster.roster()))
                        ? CompletableFuture.completedFuture(true)
                        : begin(request).thenCompose(begun -> awaitArrival(request)));
    }

    /** Takes a step towards a group that the successor leads; fails until there is one. */
    private CompletableFuture<Boolean> provideGroup(StreamRecord stream, StepDownDecisions.Request request) {
        SiblingGroups siblings = siblingsOf(stream);
        if (siblings.ledBy(request.server()) != null
                || request.server().equals(stream.site().leaderIn(cluster.roster()))) {
            return CompletableFuture.completedFuture(true);
        }
        GroupRecord unused = siblings.unused();
        CompletableFuture<?> step = unused == null && siblings.mayGrow()
                ? cluster.askMetaLeader(ADD_GROUP, request).thenCompose(this::awaitCatalog)
                : handOver(unused == null ? siblings.spare() : unused, request.server());
        return step.thenCompose(done -> Retries.unavailable());
    }

    private CompletableFuture<Boolean> handOver(@Nullable GroupRecord group, String server) {
        return group == null
                ? Retries.unavailable()
                : cluster.ask(cluster.roster().leaderOf(group.id()), HAND_OVER, new GroupHandOver(group.id(), server));
    }

    private CompletableFuture<Boolean> awaitCatalog(long revision) {
        return cluster.attempts()
                .await(CATALOG_PATIENCE, () -> cluster.catalog().revision() >= revision);
    }

    /** The stream first serves what is on its way to it. Once withdrawn it has to stop, also if it then starts here again. */
    private CompletableFuture<Boolean> begin(StepDownDecisions.Request request) {
        StreamReplica copy = homes.require(request.key()).copy();
        return cluster.onControl(copy.change(copy::withdraw))
                .thenCompose(withdrawn -> new RequestDrain(cluster).await())
                .thenCompose(drained ->
                        cluster.attempts().repeat(CATALOG_PATIENCE, () -> cluster.askMetaLeader(BEGIN, request)))
                .thenCompose(this::awaitCatalog)
                .whenComplete((begun, failure) -> cluster.onControl(copy.change(copy::stop))
                        .whenComplete((stopped, refusal) -> review.accept(request.key())));
    }

    private CompletableFuture<Boolean> awaitArrival(StepDownDecisions.Request request) {
        StreamKey key = request.key();
        return cluster.attempts()
                .await(MOVE_PATIENCE, () -> {
                    StreamRecord stream = cluster.catalog().find(key);
                    return stream == null
                            || !stream.movesInPlace()
                            || stream.site().copy() != request.copy();
                })
                .thenCompose(hasEnded -> {
                    if (cluster.catalog().require(key).site().copy() == request.copy()) {
                        throw JetStreamError.RAFT_GENERAL.toException(
                                "server \"" + request.server() + "\" did not take over, see its log");
                    }
                    return inquiries.infos(List.of(cluster.catalog().require(key)));
                })
                .thenApply(served -> true);
    }
}
