package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.SideBySide;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * What the parts of one replica share.
 *
 * @param context what all replicas of the server share
 * @param lane owns the replica
 * @param group the name of its group
 * @param files its directory
 */
public record ReplicaScope(ReplicaContext context, Executor lane, String group, ReplicaFiles files) {
    /** Does {@code work} in the background; the future completes on the lane. */
    public <T> CompletableFuture<T> read(ReplicaContext.Reading<T> work) {
        return context.read(lane, work);
    }

    /** Runs {@code work} like {@link #read}, without a result. */
    public CompletableFuture<Void> write(SideBySide.Work work) {
        return context.write(lane, work);
    }
}
