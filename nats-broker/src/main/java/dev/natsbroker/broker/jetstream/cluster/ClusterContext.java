package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.StreamDefinition;
import dev.natsbroker.broker.jetstream.engine.StreamHosting;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.BootstrapRecord;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of a server that belongs to a cluster share. Used on the control lane, where its futures complete.
 *
 * @param engine the streams that this server leads
 * @param hosting lanes and stores
 * @param parts what the cluster stands on
 * @param charter the cluster
 * @param replicas what the replicas share
 * @param catalog what the cluster has
 * @param roster who is online
 */
record ClusterContext(
        JetStream engine,
        StreamHosting hosting,
        ClusterParts parts,
        BootstrapRecord charter,
        ReplicaContext replicas,
        Catalog catalog,
        LivePeers roster) {

    String self() {
        return replicas.self();
    }

    Lane control() {
        return hosting.setup().control();
    }

    ServerLog log() {
        return replicas.log();
    }

    ClusterClock pace() {
        return parts.pace();
    }

    Retries attempts() {
        return new Retries(pace(), control());
    }

    /** Holds the folders of the groups. */
    Path directory() {
        return hosting.directory().resolve(charter.id());
    }

    /** What a store notes as its {@link StreamDefinition#assignment}. */
    String assignment(Assignment site) {
        return charter.id() + '/' + site.copy();
    }

    /** What a store at a site is made with. */
    StreamDefinition definitionOf(StreamRecord stream, Assignment site) {
        return new StreamDefinition(stream.account(), stream.created(), stream.config(), assignment(site));
    }

    /** The same by the number of the copy; fails with 10008 if the catalog is too old to tell. Any thread may ask. */
    StreamDefinition definitionOf(long copy) {
        if (catalog.revision() < copy) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
        for (StreamRecord stream : catalog.streams()) {
            for (Assignment site : stream.sites()) {
                if (site.copy() == copy) {
                    return definitionOf(stream, site);
                }
            }
        }
        // The stream was deleted or has moved. Its store has to be there until the group's leader has logged that.
        StreamConfig config = StreamConfig.builder().name("deleted-" + copy).build();
        return new StreamDefinition("", Instant.EPOCH, config, assignment(new Assignment(copy, Assignment.NO_GROUP, List.of())));
    }

    /** The number under which this cluster knows a copy; 0 if it does not. */
    long numberOf(StreamReplica copy) {
        String assignment = copy.assignment();
        return assignment.startsWith(charter.id() + '/')
                ? Long.parseLong(assignment.substring(charter.id().length() + 1))
                : 0;
    }

    <Q, A> void answer(Call<Q, A> call, Function<Q, CompletableFuture<A>> handler) {
        replicas.calls().answer(call, control(), handler);
    }

    <Q, A> CompletableFuture<A> ask(@Nullable String server, Call<Q, A> call, Q question) {
        return server == null ? Retries.unavailable() : replicas.calls().ask(server, call, question, control());
    }

    <Q, A> CompletableFuture<A> askMetaLeader(Call<Q, A> call, Q question) {
        return ask(roster.leaderOf(MetaGroup.ID), call, question);
    }

    <T> CompletableFuture<T> onControl(CompletableFuture<T> work) {
        return work.whenCompleteAsync((result, failure) -> {}, control());
    }
}
