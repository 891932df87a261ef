package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the current {@link MoveStage} of each stream that moves to a stream owner on this server. Owned by the control lane. */
final class MoveTarget {

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final Consumer<StreamKey> review;
    private final MoveTurns turns = new MoveTurns();
    private final Map<StreamKey, MoveStage<?>> stages = new HashMap<>();

    /** @param review reconciles a stream */
    MoveTarget(ClusterContext cluster, StreamOwners streamOwners, Consumer<StreamKey> review) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
        this.review = review;
    }

    /** Ends a stream's stage if it is over, and starts the next one if the stream moves here. */
    void consider(StreamKey key) {
        MoveStage<?> running = stages.get(key);
        if (running == null) {
            startNext(key);
        } else if (!running.isCurrent()) {
            running.end();
        }
    }

    private void startNext(StreamKey key) {
        MoveStage<?> next = stageOf(cluster.catalog().find(key));
        if (next == null) {
            stages.remove(key);
            turns.release(key);
        } else {
            stages.put(key, next);
            next.start();
        }
    }

    private @Nullable MoveStage<?> stageOf(@Nullable StreamRecord stream) {
        Move move = stream == null ? null : stream.move();
        StreamOwner owner = move == null ? null : streamOwners.of(move.target());
        if (stream == null || move == null || owner == null) {
            return null;
        }
        MoveStage.Place place = new MoveStage.Place(streamOwners, stream, owner);
        Runnable onEnd = () -> startNext(stream.key());
        if (move.isExporting()) {
            return new ExportStage(cluster, place, review, onEnd);
        }
        return owner.isOnHold() || streamOwners.find(stream.key(), move.target()) == null
                ? null
                : new CopyStage(cluster, place, turns, onEnd);
    }
}
