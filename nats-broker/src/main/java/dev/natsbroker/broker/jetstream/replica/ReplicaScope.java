package dev.natsbroker.broker.jetstream.replica;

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
record ReplicaScope(ReplicaContext context, Executor lane, String group, ReplicaFiles files) {
    /** Does {@code work} in the background; the future completes on the lane. */
    <T> CompletableFuture<T> read(ReplicaContext.Reading<T> work) {
        return context.read(lane, work);
    }
}
