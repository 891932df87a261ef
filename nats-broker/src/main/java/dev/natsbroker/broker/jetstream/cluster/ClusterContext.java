package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.ServerNames;
import dev.natsbroker.broker.jetstream.engine.StreamHosting;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.BootstrapRecord;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Calls;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.PeerReleases;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.vitals.SyncTimes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state shared by the components of a clustered server. Used on the control lane, where its futures complete.
 *
 * @param engine the streams that this server leads
 * @param hosting lanes and stores
 * @param parts the cluster's dependencies
 * @param bootstrapRecord identifies the cluster
 * @param replicas what the replicas share
 * @param catalog the cluster's servers, groups and streams
 * @param releases which servers are too old
 */
record ClusterContext(
        JetStream engine,
        StreamHosting hosting,
        ClusterParts parts,
        BootstrapRecord bootstrapRecord,
        ReplicaContext replicas,
        Catalog catalog,
        PeerReleases releases) {
    String self() {
        return replicas.self();
    }

    LivePeers livePeers() {
        return replicas.livePeers();
    }

    /** The name of this server's cluster; empty until the catalog has the server. */
    String name() {
        ServerRecord self = catalog.servers().get(self());
        return self == null ? "" : self.profile().cluster();
    }

    /** Those of this server; {@link LivePeers#vitalsOf} has those of the others. */
    SyncTimes syncs() {
        return engine.diskVitals().syncs();
    }

    ServerNames server() {
        return hosting.setup().server();
    }

    Instant now() {
        return replicas.clock().now();
    }

    Lane control() {
        return hosting.setup().control();
    }

    ServerLog log() {
        return replicas.log();
    }

    ClusterParts.Advisories advisories() {
        return parts.advisories();
    }

    ClusterClock clusterClock() {
        return parts.clusterClock();
    }

    Retries attempts() {
        return new Retries(clusterClock(), control());
    }

    /** Runs a task on the control lane after a delay. */
    void after(Duration delay, Runnable task) {
        clusterClock().after(delay, control(), task);
    }

    /** Holds the directories of the groups. */
    Path directory() {
        return hosting.directory().resolve(bootstrapRecord.id());
    }

    /** The value that a store records as its {@link StreamDefinition#assignment}. */
    String assignment(Assignment assignment) {
        return bootstrapRecord.id() + '/' + assignment.copy();
    }

    /** The definition with which the store for an assignment is created. */
    StreamDefinition definitionOf(StreamRecord stream, Assignment assignment) {
        return new StreamDefinition(stream.account(), stream.created(), stream.config(), assignment(assignment));
    }

    /** The definition for a copy number; fails with 10008 if the catalog is too old to know it. Callable from any thread. */
    StreamDefinition definitionOf(long copy) {
        requireKnown(copy);
        for (StreamRecord stream : catalog.streams()) {
            for (Assignment assignment : stream.assignments()) {
                if (assignment.copy() == copy) {
                    return definitionOf(stream, assignment);
                }
            }
        }
        // The stream was deleted or has moved. Its store must exist until the group's leader has logged that.
        StreamConfig config = StreamConfig.builder().name("deleted-" + copy).build();
        return new StreamDefinition(
                "", Instant.EPOCH, config, assignment(new Assignment(copy, Assignment.NO_GROUP, List.of())));
    }

    /** The assignment with a copy number, null if there is none any more; fails like {@link #definitionOf(long)}. Callable from any thread. */
    @Nullable
    Assignment findAssignment(long copy) {
        requireKnown(copy);
        return assignments()
                .filter(assignment -> assignment.copy() == copy)
                .findAny()
                .orElse(null);
    }

    private void requireKnown(long copy) {
        if (catalog.revision() < copy) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
    }

    /** The stream whose move is at a stage; fails with 10008 if this server's catalog shows another. */
    StreamRecord requireAt(MoveDecisions.Stage stage) {
        StreamRecord stream = catalog.find(stage.key());
        if (stream == null || !stage.equals(MoveDecisions.Stage.of(stream))) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
        return stream;
    }

    /** The number under which this cluster knows a copy; 0 if it does not. */
    long numberOf(StreamReplica copy) {
        String assignment = copy.assignment();
        return assignment.startsWith(bootstrapRecord.id() + '/')
                ? Long.parseLong(assignment.substring(bootstrapRecord.id().length() + 1))
                : 0;
    }

    <Q, A> void answer(Call<Q, A> call, Function<Q, CompletableFuture<A>> handler) {
        replicas.calls().answer(call, control(), handler);
    }

    <Q, A> CompletableFuture<A> ask(@Nullable String server, Call<Q, A> call, Q question) {
        return server == null ? Retries.unavailable() : replicas.calls().ask(server, call, question, control());
    }

    /** For a call that is answered after a commit, or another sync. */
    <Q, A> CompletableFuture<A> askToWrite(@Nullable String server, Call<Q, A> call, Q question) {
        return server == null
                ? Retries.unavailable()
                : replicas.calls().ask(server, call, question, control(), forWrites(Calls.TIMEOUT));
    }

    /** Lengthens a timeout while the disks are slow. */
    Duration forWrites(Duration timeout) {
        return livePeers().diskPace().allow(timeout);
    }

    <Q, A> CompletableFuture<A> askMetaLeader(Call<Q, A> call, Q question) {
        return askToWrite(livePeers().leaderOf(MetaGroup.ID), call, question);
    }

    /** The assignments of all streams, with the targets of their moves. Callable from any thread. */
    Stream<Assignment> assignments() {
        return catalog.streams().stream().flatMap(stream -> stream.assignments().stream());
    }

    <T> CompletableFuture<T> inBackground(ReplicaContext.Reading<T> work) {
        return replicas.read(control(), work);
    }

    <T> CompletableFuture<T> onControl(CompletableFuture<T> work) {
        return work.whenCompleteAsync((result, failure) -> {}, control());
    }
}
