package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Work on a stream that outlives a request, as a state machine. Each state starts one piece of work, whose result is the next state. Owned by
 * the control lane.
 *
 * @param <S> its states
 */
abstract class Operation<S extends Enum<S> & Operation.State<S>> {

    /** A state of an operation. */
    interface State<T> {

        /** The states that may follow; none for a final one. */
        Set<T> successors();
    }

    private static final Duration CATALOG_TIMEOUT = Duration.ofMillis(500);

    final ClusterContext cluster;
    final StreamKey key;
    private final Operations operations;
    private final String kind;
    private final long begunAt;
    private final Set<S> visited;
    private S state;
    private long enteredAt;
    private long progressedAt;
    private @Nullable Throwable lastFailure;

    /** @param kind its name for the operator */
    Operation(ClusterContext cluster, Operations operations, String kind, StreamKey key, S first) {
        this.cluster = cluster;
        this.operations = operations;
        this.kind = kind;
        this.key = key;
        this.state = first;
        this.visited = EnumSet.noneOf(first.getDeclaringClass());
        this.begunAt = cluster.clusterClock().nanoTime();
    }

    /** Starts the work of a state that is not final; completes with the next state. */
    abstract CompletableFuture<S> work(S present);

    /** Completes with the state that follows a failure; must not fail. */
    abstract CompletableFuture<S> recover(S present, Throwable cause);

    /** What a state waits for, for the operator. */
    abstract String awaited(S present);

    /** Runs once, when a final state is reached. */
    abstract void cleanUp();

    /** The time since clients or the operator have requested it. */
    Duration age() {
        return since(begunAt);
    }

    /** Whether it only waits for other operations. */
    boolean isQueued() {
        return false;
    }

    /** The time since it has reached a new state or has reported progress. */
    final Duration stalled() {
        return since(progressedAt);
    }

    final void start() {
        operations.add(this);
        enter(state);
    }

    /** Makes a transition; the result of any work that is still running is ignored. */
    final void moveTo(S successor) {
        if (!state.successors().contains(successor)) {
            throw new IllegalStateException("A " + kind + " cannot go from " + state + " to " + successor);
        }
        enter(successor);
    }

    private void enter(S next) {
        state = next;
        enteredAt = cluster.clusterClock().nanoTime();
        if (visited.add(next)) {
            progressedAt = enteredAt;
        }
        if (hasEnded()) {
            operations.remove(this);
            cleanUp();
        } else {
            follow(Retries.guarded(() -> work(next)));
        }
    }

    private void follow(CompletableFuture<S> work) {
        work.whenComplete((successor, failure) -> cluster.control().execute(() -> {
            if (hasEnded()) {
                return;
            }
            if (failure == null) {
                moveTo(successor);
            } else {
                lastFailure = Retries.causeOf(failure);
                follow(recover(state, Retries.causeOf(failure)));
            }
        }));
    }

    final S state() {
        return state;
    }

    final boolean hasEnded() {
        return state.successors().isEmpty();
    }

    /** Reports progress within a state. */
    final void progressed() {
        progressedAt = cluster.clusterClock().nanoTime();
        lastFailure = null;
    }

    /** Whether a deadline has passed that counts from the start of the operation. */
    final boolean hasPassed(Duration deadline) {
        return cluster.clusterClock().hasPassed(cluster.clusterClock().scaled(deadline), begunAt);
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(cluster.clusterClock().nanoTime() - nanos);
    }

    final CompletableFuture<S> next(S successor) {
        return CompletableFuture.completedFuture(successor);
    }

    final CompletableFuture<S> after(Duration pause, S successor) {
        return cluster.clusterClock().pause(pause, cluster.control()).thenApply(over -> successor);
    }

    /** Repeats a request until it succeeds or times out. It is dropped without a result when the operation has ended. */
    final <T> CompletableFuture<T> insist(Duration timeout, Supplier<CompletableFuture<T>> request) {
        return cluster.attempts().repeat(timeout, () -> hasEnded() ? new CompletableFuture<>() : request.get());
    }

    /** Whether this server's catalog has reached a revision in time. */
    final CompletableFuture<Boolean> awaitCatalog(long revision) {
        return cluster.attempts().await(CATALOG_TIMEOUT, () -> cluster.catalog().revision() >= revision);
    }

    final ClusterFigures.StreamOperation status() {
        return new ClusterFigures.StreamOperation(
                kind,
                key.account(),
                key.name(),
                state.name().toLowerCase(Locale.ROOT),
                age().toNanos(),
                since(enteredAt).toNanos(),
                awaited(state),
                lastFailure == null ? "" : String.valueOf(lastFailure.getMessage()));
    }
}
