package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The streams with one replica that this server holds. Owned by the control lane. */
final class LocalStreamOwner extends StreamOwner {

    private final ClusterContext cluster;
    private long fence = Long.MAX_VALUE;

    LocalStreamOwner(ClusterContext cluster) {
        super(cluster.hosting().takeStored());
        this.cluster = cluster;
    }

    /** The catalog had this revision after the server's start: no earlier run has acted on a later one. */
    void fence(long revision) {
        fence = revision;
    }

    @Override
    boolean holds(Assignment assignment) {
        return !assignment.isReplicated() && assignment.servers().contains(cluster.self());
    }

    @Override
    boolean accepts(long revision) {
        return revision >= fence;
    }

    @Override
    CompletableFuture<StreamReplica> create(long revision, long number, StreamDefinition definition) {
        return cluster.hosting().create(definition);
    }

    @Override
    CompletableFuture<Boolean> drop(long revision, long number, StreamReplica copy, boolean livesOn) {
        return cluster.hosting().delete(copy, livesOn);
    }

    @Override
    <T> CompletableFuture<T> act(long revision, Supplier<CompletableFuture<T>> work) {
        return work.get();
    }

    @Override
    CompletableFuture<Boolean> confirm() {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    ClusterInfo describe(StreamKey key) {
        return new ClusterInfos(cluster).ofLocal(key);
    }
}
