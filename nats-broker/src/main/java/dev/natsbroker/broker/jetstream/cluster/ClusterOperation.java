package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.operation.OperationState;
import dev.natsbroker.broker.operation.SteppedOperation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * An operation that waits for other servers, and so runs on the cluster's clock. Owned by the control lane.
 *
 * @param <S> its states
 */
abstract class ClusterOperation<S extends Enum<S> & OperationState<S>> extends SteppedOperation<S> {
    private static final Duration CATALOG_TIMEOUT = Duration.ofMillis(500);

    final ClusterContext cluster;
    final StreamKey key;

    ClusterOperation(ClusterContext cluster, String kind, StreamKey key, S first, S failed) {
        super(
                cluster.control().operations(),
                cluster.clusterClock()::nanoTime,
                kind,
                key.account(),
                key.name(),
                first,
                failed);
        this.cluster = cluster;
        this.key = key;
    }

    /** Whether a deadline has passed that counts from the start of the operation. */
    final boolean hasPassed(Duration deadline) {
        return age().compareTo(cluster.clusterClock().scaled(cluster.forWrites(deadline))) >= 0;
    }

    final CompletableFuture<S> after(Duration pause, S successor) {
        return then(cluster.clusterClock().pause(pause, cluster.control()), successor);
    }

    /** Repeats a request until it succeeds or times out. It is dropped without a result when the operation has ended. */
    final <T> CompletableFuture<T> insist(Duration timeout, Supplier<CompletableFuture<T>> request) {
        return cluster.attempts()
                .repeat(cluster.forWrites(timeout), () -> hasEnded() ? new CompletableFuture<>() : request.get());
    }

    /** Whether this server's catalog has reached a revision in time. */
    final CompletableFuture<Boolean> awaitCatalog(long revision) {
        return cluster.attempts()
                .await(
                        cluster.forWrites(CATALOG_TIMEOUT),
                        () -> cluster.catalog().revision() >= revision);
    }
}
