package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.events.OutOfSpace;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.ServerNames;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.group.FollowerReads;
import dev.natsbroker.broker.jetstream.group.FormerCopies;
import dev.natsbroker.broker.jetstream.group.GroupHost;
import dev.natsbroker.broker.jetstream.group.GroupLeader;
import dev.natsbroker.broker.jetstream.group.StreamGroup;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.CatalogChange;
import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import dev.natsbroker.broker.jetstream.peer.ReplicaProgress;
import dev.natsbroker.broker.jetstream.replica.EndedReplica;
import dev.natsbroker.broker.jetstream.replica.ImportedFolders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** This server's replicas of the groups that the catalog assigns to it. Owned by the control lane, except where noted. */
final class Groups {

    /** Below this much free space, streams reject messages, because deleting a stream needs space in the logs. */
    private static final long SPACE_BYTES_MIN = 64L << 20;

    private record Offered(FollowerReads reads, long copy, JetStreamAccount account) {}

    /** A group that this server belongs to. */
    final class Joined implements GroupHost {

        private final StreamGroup streams;
        private final GroupMembership membership;
        private final LeaderWatch watch;

        private Joined(GroupRecord group) {
            String name = cluster.bootstrapRecord().id() + '-' + group.id();
            this.streams = new StreamGroup(
                    cluster.replicas(),
                    cluster.hosting(),
                    name,
                    directoryOf(group.id()),
                    cluster.engine().diskVitals().commits(),
                    this);
            this.membership = new GroupMembership(cluster, identity, group, streams.replica());
            this.watch = new LeaderWatch(cluster, membership, streams);
        }

        /** Why the consumers of the group deliver nothing although this server leads it, or null. */
        @Nullable
        String leaseProblem() {
            return watch.leaseProblem();
        }

        StreamGroup streams() {
            return streams;
        }

        GroupMembership membership() {
            return membership;
        }

        @Override
        public void leading(GroupLeader lead) {
            cluster.control().execute(() -> {
                cluster.log()
                        .info("JetStream: this server leads group "
                                + membership.status().group() + " in term " + lead.term());
                elections.increment();
                streamOwners.led().put(membership.group().id(), new ReplicatedStreamOwner(cluster, membership, lead));
                onRoleChange.run();
            });
        }

        @Override
        public CompletableFuture<Void> drain() {
            return cluster.control().submit(new RequestDrain(cluster)::await);
        }

        @Override
        public void review(StreamReplica copy) {
            cluster.control().execute(() -> onStreamChange.accept(StreamOwner.keyOf(copy)));
        }

        @Override
        public Set<String> servers() {
            return membership.group().servers();
        }

        @Override
        public boolean isObsolete(long number) {
            return number <= cluster.catalog().revision()
                    && !cluster.catalog().hasLost(number)
                    && cluster.assignments().noneMatch(assignment -> assignment.copy() == number);
        }

        @Override
        public boolean isServed(long number) {
            return cluster.catalog().isServed(number);
        }

        @Override
        public boolean isRemoved(String server) {
            return cluster.catalog().serverNames(true).contains(server);
        }

        @Override
        public StreamDefinition definitionOf(long number) {
            return cluster.definitionOf(number);
        }

        @Override
        public List<Long> formerCopiesOf(long number) {
            Assignment assignment = cluster.findAssignment(number);
            return assignment == null ? List.of() : cluster.catalog().formerCopiesOf(assignment);
        }

        @Override
        public boolean isFormer(StreamReplica copy) {
            StreamRecord stream = cluster.catalog().find(StreamOwner.keyOf(copy));
            return stream != null && stream.assignment().formerCopies().contains(cluster.numberOf(copy));
        }

        @Override
        public FormerCopies formerCopies() {
            return formerCopies;
        }

        @Override
        public void deposed() {
            cluster.control().execute(() -> {
                streamOwners.led().remove(membership.group().id());
                onRoleChange.run();
            });
        }
    }

    private final ClusterContext cluster;
    private final StoreIdentity identity;
    private final StreamOwners streamOwners;
    private final Runnable onRoleChange;
    private final Consumer<StreamKey> onStreamChange;
    private final Map<Long, Joined> joined = new ConcurrentHashMap<>();
    private final Map<StreamKey, Offered> offered = new HashMap<>();
    private final FormerCopies formerCopies;

    private final LongAdder elections = new LongAdder();
    private CompletableFuture<?> leaving = CompletableFuture.completedFuture(null);
    private volatile boolean isFull;
    private boolean isClosed;

    Groups(
            ClusterContext cluster,
            StoreIdentity identity,
            StreamOwners streamOwners,
            Runnable onRoleChange,
            Consumer<StreamKey> onStreamChange) {
        this.cluster = cluster;
        this.identity = identity;
        this.streamOwners = streamOwners;
        this.onRoleChange = onRoleChange;
        this.onStreamChange = onStreamChange;
        this.formerCopies = new FormerCopies(cluster.replicas(), cluster.directory(), this::isNeeded);
    }

    /** Whether a replica here may yet start from a copy that its group has dropped. A catalog that still assigns it is too old to tell. */
    private boolean isNeeded(long dropped) {
        return cluster.catalog().revision() < dropped
                || cluster.assignments()
                        .filter(assignment -> assignment.copy() == dropped
                                || assignment.formerCopies().contains(dropped))
                        .anyMatch(this::isMissing);
    }

    private boolean isMissing(Assignment assignment) {
        Joined group = joined.get(assignment.group());
        return assignment.servers().contains(cluster.self())
                && (group == null || group.streams.copy(assignment.copy()) == null);
    }

    private Path directoryOf(long group) {
        return cluster.directory().resolve(Long.toString(group));
    }

    /** By their ids; callable from any thread. */
    Map<Long, Joined> joined() {
        return joined;
    }

    /** The group with an id; fails with 10008 if this server has not joined it. */
    Joined require(long id) {
        Joined group = joined.get(id);
        if (group == null) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
        return group;
    }

    /** What this server's replica holds of a stream that it follows; null if it has none, or leads it. Callable from any thread. */
    @Nullable
    CompletableFuture<FollowedStream> followed(StreamRecord stream) {
        Joined group = joined.get(stream.assignment().group());
        StreamReplica copy =
                group == null ? null : group.streams.copy(stream.assignment().copy());
        return group == null || copy == null || copy.entry() != null
                ? null
                : copy.ask(() -> new ClusterInfos(cluster).ofReplica(stream, group.membership, copy));
    }

    /** By the names of the groups. */
    Map<String, ReplicaProgress> progress() {
        return joined.values().stream()
                .collect(Collectors.toMap(group -> group.streams.replica().group(), group -> group.streams.progress()));
    }

    long elections() {
        return elections.sum();
    }

    boolean isFull() {
        return isFull;
    }

    /** @param streams those that the change is about */
    void follow(CatalogChange change, List<StreamKey> streams) {
        if (isClosed) {
            return;
        }
        for (GroupRecord group : change.groups()) {
            if (group.servers().contains(cluster.self()) && !joined.containsKey(group.id())) {
                Joined made = new Joined(group);
                joined.put(group.id(), made);
                open(made);
            }
        }
        streams.forEach(this::offerReads);
        change.removedGroups().forEach(this::leave);
    }

    private void open(Joined made) {
        Continuation how = made.membership.group().continuation();
        Joined earlier = how != null && made.membership.takesOverPredecessor() ? joined.remove(how.earlier()) : null;
        if (earlier == null) {
            made.membership.open();
        } else {
            earlier.watch.close();
            made.membership.openAfter(earlier.membership.close());
        }
    }

    private void leave(long group) {
        Joined left = joined.remove(group);
        if (left != null) {
            left.watch.close();
            CompletableFuture<Void> removed = left.membership
                    .close()
                    .thenCompose(closed ->
                            cluster.replicas().write(cluster.control(), () -> clearAway(group, left.membership)))
                    .exceptionally(failure -> {
                        cluster.log()
                                .warn("JetStream: cannot remove " + directoryOf(group) + ", which is no longer needed: "
                                        + failure);
                        return null;
                    });
            leaving = CompletableFuture.allOf(leaving, removed);
        }
    }

    /** Called in the background, when the replica is closed. */
    private void clearAway(long group, GroupMembership membership) throws IOException {
        EndedReplica ended = new EndedReplica(cluster.replicas(), directoryOf(group));
        List<Long> stores = ended.stores();
        boolean isEmpty = stores.isEmpty() && membership.hadEmptyLog();
        if (cluster.catalog().hasGivenUp(group) && !isEmpty || stores.stream().anyMatch(cluster.catalog()::hasLost)) {
            ended.setAside();
        } else {
            formerCopies.preserve(
                    ImportedFolders.of(cluster.replicas().disk(), directoryOf(group))
                            .data(),
                    stores);
            ended.remove();
        }
    }

    /** Called about once a second. */
    void review() {
        joined.values().forEach(group -> group.watch.review());
        formerCopies.review(cluster.control());
        if (!joined.isEmpty()) {
            cluster.inBackground(() -> cluster.replicas().disk().usableBytes(cluster.directory()) < SPACE_BYTES_MIN)
                    .thenAccept(this::noteSpace);
        }
    }

    private void noteSpace(boolean lacksSpace) {
        if (lacksSpace && !isFull) {
            cluster.log()
                    .warn("JetStream: less than 64 MiB are left for " + cluster.directory()
                            + ": the replicated streams that this server leads"
                            + " reject messages. Purge or delete what is not needed, or make the disk larger");
            ServerNames self = cluster.server();
            cluster.advisories().publish(null, new OutOfSpace(self.name(), self.id(), cluster.name()));
        }
        isFull = lacksSpace;
        joined.values().forEach(group -> group.streams.full(lacksSpace));
    }

    /** Called after each heartbeat of any server. */
    void noteLeaders() {
        joined.values().forEach(group -> group.watch.noteLeader());
    }

    /** Called when accounts may have been added, removed or replaced. */
    void reviewReads() {
        reviewReads(cluster.catalog().streams());
    }

    void reviewReads(List<StreamRecord> streams) {
        streams.stream()
                .filter(stream -> !Objects.equals(readsOf(stream), offered.get(stream.key())))
                .forEach(stream -> offerReads(stream.key()));
    }

    /** Tells the replica of a stream whether the catalog allows direct gets. */
    private void offerReads(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        Offered now = stream == null ? null : readsOf(stream);
        Offered before = offered.remove(key);
        if (before != null && !before.equals(now)) {
            before.reads.retract(before.copy);
        }
        if (stream != null && now != null) {
            offered.put(key, now);
            now.reads.offer(now.copy, now.account, stream.config());
        }
    }

    private @Nullable Offered readsOf(StreamRecord stream) {
        Joined group = joined.get(stream.assignment().group());
        JetStreamAccount account = cluster.engine().account(stream.account());
        if (group == null
                || account == null
                || !(stream.config().allowDirect() || stream.config().mirrorDirect())) {
            return null;
        }
        return new Offered(group.streams.reads(), stream.assignment().copy(), account);
    }

    /** Leaves the direct gets to other servers, before this one stops. */
    CompletableFuture<?> stopReads() {
        return CompletableFuture.allOf(
                joined.values().stream().map(group -> group.watch.close()).toArray(CompletableFuture[]::new));
    }

    CompletableFuture<?> close() {
        isClosed = true;
        joined.values().forEach(group -> leaving = CompletableFuture.allOf(leaving, group.membership.close()));
        return leaving;
    }
}
