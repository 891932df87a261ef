package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.MetaContext;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.SiblingGroups;
import dev.natsbroker.broker.jetstream.meta.StepDownDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Placement;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the leadership of a single stream without affecting the other streams of its group: the stream {@linkplain Move#inPlace moves in
 * place} to a sibling group that the successor leads. Owned by the control lane.
 */
public final class StreamStepDowns {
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
        cluster.answer(StepDown.ADD_GROUP, new StepDownDecisions(meta)::addGroup);
        cluster.answer(StepDown.BEGIN, new StepDownDecisions(meta)::begin);

        cluster.answer(StepDown.TRANSFER_LEADERSHIP, request -> {
            ReplicatedStreamOwner streamOwner = streamOwners.led().get(request.group());
            return streamOwner == null || !streamOwner.membership().successors().contains(request.server())
                    ? Retries.unavailable()
                    : leadership.stepDown(streamOwner, request.server());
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
        SiblingGroups siblings = new SiblingGroups(cluster.catalog(), cluster.livePeers(), stream);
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
        StepDown stepDown = new StepDown(cluster, streamOwners, queries, review, stream, successor);
        stepDown.start();
        return stepDown.result().whenComplete((done, failure) -> leaving.remove(key));
    }
}
