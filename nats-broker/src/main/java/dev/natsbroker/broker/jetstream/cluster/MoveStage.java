package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.operation.OperationState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One {@linkplain MoveDecisions.Stage stage} of a move, on the server that leads its target. It ends when the catalog shows another stage, or
 * when this server no longer leads. The catalog and the target's store hold all its progress, so any leader can resume the work of any other.
 * Owned by the control lane.
 *
 * @param <S> its states
 */
abstract class MoveStage<S extends Enum<S> & OperationState<S>> extends ClusterOperation<S> {

    /**
     * The move that a stage belongs to.
     *
     * @param stream as the catalog had it at the beginning of the stage
     * @param owner of its target
     */
    record Place(StreamOwners streamOwners, StreamRecord stream, StreamOwner owner) {}

    final StreamRecord stream;
    final Move move;
    final MoveDecisions.Stage stage;
    private final Place place;
    private final S ended;
    private final Runnable onEnd;

    MoveStage(ClusterContext cluster, Place place, S first, S ended, Runnable onEnd) {
        super(cluster, place.stream.movesInPlace() ? "move in place" : "move", place.stream.key(), first, ended);
        this.place = place;
        this.stream = place.stream;
        this.move = Objects.requireNonNull(stream.move());
        this.stage = Objects.requireNonNull(MoveDecisions.Stage.of(stream));
        this.ended = ended;
        this.onEnd = onEnd;
    }

    /** Like {@link #work}, for a stage that is current. */
    abstract CompletableFuture<S> proceed(S present);

    /** Like {@link #recover}, for a stage that is current. */
    abstract CompletableFuture<S> retryOrGiveUp(S present, Throwable cause);

    @Override
    protected final CompletableFuture<S> work(S present) {
        return isCurrent() ? proceed(present) : next(ended);
    }

    @Override
    protected final CompletableFuture<S> recover(S present, Throwable cause) {
        return isCurrent() ? retryOrGiveUp(present, cause) : next(ended);
    }

    @Override
    protected final void cleanUp() {
        dropPages();
        onEnd.run();
    }

    /** Drops what was fetched and not written. */
    void dropPages() {}

    @Override
    protected final Duration age() {
        Duration age = Duration.between(move.since(), cluster.now());
        return age.isNegative() ? Duration.ZERO : age; // the clock of the meta leader may be ahead
    }

    @Override
    protected boolean isWatched() {
        return true;
    }

    final boolean isCurrent() {
        return !hasEnded()
                && stage.equals(MoveDecisions.Stage.of(cluster.catalog().find(key)))
                && place.streamOwners.of(move.target()) == place.owner;
    }

    /** Ends a stage that is not current any more, without waiting for its work. */
    final void end() {
        moveTo(ended);
    }

    /** The target's store, or null if the log has none yet. */
    final StreamOwners.@Nullable Held target() {
        return place.streamOwners.find(key, move.target());
    }

    /** The servers that hold the stream both before and after the move, as far as they are online. */
    final List<String> stayingServers() {
        return move.target().servers().stream()
                .filter(stream.assignment().servers()::contains)
                .filter(server ->
                        server.equals(cluster.self()) || cluster.livePeers().isOnline(server))
                .toList();
    }

    /** Asks the stream's leader, whose group may have been continued as another during the stage. */
    final <Q, A> CompletableFuture<A> askSource(Call<Q, A> call, Q question) {
        return cluster.askToWrite(cluster.requireAt(stage).assignment().leaderIn(cluster.livePeers()), call, question);
    }

    /** Completes when the catalog shows the meta leader's decision, which ends the stage. */
    final CompletableFuture<S> await(CompletableFuture<Long> decision) {
        return decision.thenCompose(this::awaitCatalog)
                .thenCompose(isKnown -> isKnown ? next(ended) : Retries.unavailable());
    }
}
