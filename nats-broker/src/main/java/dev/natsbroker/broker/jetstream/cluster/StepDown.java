package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.MetaMaintenance;
import dev.natsbroker.broker.jetstream.meta.SiblingGroups;
import dev.natsbroker.broker.jetstream.meta.StepDownDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.operation.OperationState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One step-down, on the server that leads the stream: finds a sibling group that the successor leads, has the meta leader begin a move in place,
 * and waits while the successor carries that out ({@link ExportStage}). If this server fails, a move that has begun ends without it. Its result
 * completes when the successor serves the stream. Owned by the control lane.
 */
final class StepDown extends ClusterOperation<StepDown.Step> {

    /** The states, and in {@link #successors} all transitions. */
    enum Step implements OperationState<Step> {
        /** Looks for a group that the successor leads. */
        CHOOSING_GROUP,
        /** The meta leader creates a group. */
        ADDING_GROUP,
        /** Another group's leadership goes to the successor. It may be the stream's own, which completes the step-down. */
        TRANSFERRING_GROUP,
        /** The stream serves its in-flight requests. */
        DRAINING,
        /** The meta leader begins the move. */
        FREEZING,
        /** The successor imports the stream. */
        MOVING,
        /** The successor starts the stream. */
        STARTING,
        DONE,
        FAILED;

        @Override
        public Set<Step> successors() {
            return switch (this) {
                case CHOOSING_GROUP -> Set.of(CHOOSING_GROUP, ADDING_GROUP, TRANSFERRING_GROUP, DRAINING, DONE, FAILED);
                case ADDING_GROUP, TRANSFERRING_GROUP -> Set.of(CHOOSING_GROUP, FAILED);
                case DRAINING -> Set.of(FREEZING, FAILED);
                case FREEZING -> Set.of(MOVING, FAILED);
                case MOVING -> Set.of(STARTING, FAILED);
                case STARTING -> Set.of(DONE, FAILED);
                case DONE, FAILED -> Set.of();
            };
        }
    }

    record TransferRequest(long group, String server) {}

    static final Call<StepDownDecisions.Request, Long> ADD_GROUP =
            new Call<>("step-down-group", StepDownDecisions.Request.class, Long.class);
    static final Call<StepDownDecisions.Request, Long> BEGIN =
            new Call<>("step-down", StepDownDecisions.Request.class, Long.class);
    static final Call<TransferRequest, Boolean> TRANSFER_LEADERSHIP =
            new Call<>("hand-over", TransferRequest.class, Boolean.class);

    /** For finding a group. A move that has begun is ended by the meta leader. */
    private static final Duration DEADLINE = Duration.ofSeconds(4);

    private static final Duration BEGIN_TIMEOUT = Duration.ofMillis(500);
    private static final Duration RETRY = Duration.ofMillis(20);

    private final StreamOwners streamOwners;
    private final StreamQueries queries;
    private final Consumer<StreamKey> review;
    private final StreamRecord stream;
    private final StepDownDecisions.Request request;
    private final Collection<String> chosen;
    private @Nullable StreamReplica withdrawn;

    /**
     * @param review starts a stream again if it may run
     * @param chosen a live view of the successors of this server's step-downs
     */
    StepDown(
            ClusterContext cluster,
            StreamOwners streamOwners,
            StreamQueries queries,
            Consumer<StreamKey> review,
            StreamRecord stream,
            String successor,
            Collection<String> chosen) {
        super(cluster, "step-down", stream.key(), Step.CHOOSING_GROUP, Step.FAILED);
        this.streamOwners = streamOwners;
        this.queries = queries;
        this.review = review;
        this.stream = stream;
        this.chosen = chosen;
        this.request =
                new StepDownDecisions.Request(stream.key(), stream.assignment().copy(), successor);
    }

    @Override
    protected CompletableFuture<Step> work(Step step) {
        return switch (step) {
            case CHOOSING_GROUP -> chooseGroup();
            case ADDING_GROUP ->
                cluster.askMetaLeader(ADD_GROUP, request)
                        .thenCompose(this::awaitCatalog)
                        .thenCompose(added -> after(RETRY, Step.CHOOSING_GROUP));
            case TRANSFERRING_GROUP -> transferGroup().thenCompose(done -> after(RETRY, Step.CHOOSING_GROUP));
            case DRAINING -> then(drain(), Step.FREEZING);
            case FREEZING ->
                insist(BEGIN_TIMEOUT, () -> cluster.askMetaLeader(BEGIN, request))
                        .thenCompose(this::awaitCatalog)
                        .thenApply(begun -> Step.MOVING);
            case MOVING -> awaitMove();
            case STARTING -> then(queries.infos(List.of(cluster.catalog().require(key))), Step.DONE);
            case DONE, FAILED -> throw new IllegalStateException(step + " is final");
        };
    }

    @Override
    protected CompletableFuture<Step> recover(Step step, Throwable cause) {
        if (step.successors().contains(Step.CHOOSING_GROUP) && !hasPassed(DEADLINE)) {
            return after(RETRY, Step.CHOOSING_GROUP);
        }
        return super.recover(step, cause);
    }

    @Override
    protected String awaited(Step step) {
        return switch (step) {
            case CHOOSING_GROUP, TRANSFERRING_GROUP -> "a group that server '" + request.server() + "' leads";
            case ADDING_GROUP, FREEZING -> "the meta leader";
            case DRAINING -> "the requests in flight";
            case MOVING, STARTING, DONE, FAILED -> "server '" + request.server() + "' to take over";
        };
    }

    @Override
    protected void cleanUp() {
        stopIfWithdrawn();
    }

    @Override
    protected boolean isWatched() {
        return true;
    }

    private SiblingGroups siblings() {
        return new SiblingGroups(cluster.catalog(), cluster.livePeers(), stream);
    }

    private CompletableFuture<Step> chooseGroup() {
        SiblingGroups siblings = siblings();
        if (request.server().equals(stream.assignment().leaderIn(cluster.livePeers()))) {
            return next(Step.DONE);
        }
        if (siblings.ledBy(request.server()) != null) {
            return next(Step.DRAINING);
        }
        if (hasPassed(DEADLINE)) {
            return Retries.unavailable();
        }
        GroupRecord unused = siblings.unused();
        if (unused != null && chosen.contains(cluster.livePeers().leaderOf(unused.id()))) {
            return after(RETRY, Step.CHOOSING_GROUP); // another step-down is about to move its stream there
        }
        return next(unused == null && siblings.mayGrow() ? Step.ADDING_GROUP : Step.TRANSFERRING_GROUP);
    }

    private CompletableFuture<Boolean> transferGroup() {
        GroupRecord unused = siblings().unused();
        GroupRecord group = unused == null ? siblings().spare() : unused;
        return group == null
                ? Retries.unavailable()
                : cluster.askToWrite(
                        cluster.livePeers().leaderOf(group.id()),
                        TRANSFER_LEADERSHIP,
                        new TransferRequest(group.id(), request.server()));
    }

    private CompletableFuture<Void> drain() {
        StreamReplica copy = streamOwners.require(key).copy();
        withdrawn = copy;
        return cluster.onControl(copy.change(copy::withdraw)).thenCompose(done -> new RequestDrain(cluster).await());
    }

    /** A stream that is withdrawn has to stop, also if it then starts here again. */
    private void stopIfWithdrawn() {
        StreamReplica copy = withdrawn;
        if (copy != null) {
            withdrawn = null;
            cluster.onControl(copy.change(copy::stop)).whenComplete((stopped, rejection) -> review.accept(key));
        }
    }

    private CompletableFuture<Step> awaitMove() {
        stopIfWithdrawn();
        return cluster.attempts()
                .await(cluster.forWrites(MetaMaintenance.FROZEN_MAX), () -> !isMoving())
                .thenApply(hasEnded -> {
                    if (cluster.catalog().require(key).assignment().copy() == request.copy()) {
                        throw JetStreamError.RAFT_GENERAL.toException(
                                "server \"" + request.server() + "\" did not take over, see its log");
                    }
                    return Step.STARTING;
                });
    }

    private boolean isMoving() {
        StreamRecord now = cluster.catalog().find(key);
        return now != null && now.movesInPlace() && now.assignment().copy() == request.copy();
    }
}
