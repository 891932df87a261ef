package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import java.util.List;

/** Hands streams that this server has restored or converted to the cluster, which {@linkplain StreamAdoption adopts} them. Used on the control lane. */
record StreamIntake(ClusterContext cluster, LocalStreamOwner owner, Reconciler reconciler) {
    void offer(StreamReplica copy) {
        owner.add(copy);
        reconciler.review(List.of(StreamOwner.keyOf(copy)));
    }

    /** Whether a copy of the stream is neither adopted nor rejected yet. */
    boolean isOffered(StreamKey key) {
        return owner.copiesOf(key).stream().anyMatch(copy -> cluster.numberOf(copy) == 0);
    }
}
