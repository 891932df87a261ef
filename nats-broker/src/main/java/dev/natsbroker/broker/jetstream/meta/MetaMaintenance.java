package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.BootstrapRecord;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The meta leader's background work: it adds servers, moves streams that lack replicas, unfreezes streams whose move is stuck, and removes
 * unused groups. Owned by the control lane.
 */
public final class MetaMaintenance {
    /** After this time, a frozen stream runs again where it is. */
    public static final Duration FROZEN_MAX = Duration.ofSeconds(10);

    private static final Duration UNUSED_MAX = Duration.ofMinutes(5);
    private static final int MOVES_AT_ONCE = 32;

    private final MetaContext meta;
    private final MoveDecisions moves;
    private final BootstrapRecord bootstrapRecord;
    private final ClusterClock clusterClock;
    private final Map<MoveDecisions.Stage, Long> frozenSince = new HashMap<>();
    private final Map<Long, Long> unusedSince = new HashMap<>();
    private CompletableFuture<?> entering = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> lastMove = CompletableFuture.completedFuture(null);
    private int turn;

    /** Creates the maintenance for the cluster with this bootstrap record. */
    public MetaMaintenance(MetaContext meta, BootstrapRecord bootstrapRecord, ClusterClock clusterClock) {
        this.meta = meta;
        this.moves = new MoveDecisions(meta);
        this.bootstrapRecord = bootstrapRecord;
        this.clusterClock = clusterClock;
    }

    /** Adds new servers to the catalog, and updates changed ones. */
    public void enterServers() {
        if (meta.group().isLeader() && entering.isDone() && !newServers().isEmpty()) {
            entering = meta.group().decide(change -> change.servers().addAll(newServers()));
        }
    }

    private List<ServerRecord> newServers() {
        List<ServerRecord> found = new ArrayList<>();
        meta.livePeers().online().forEach((name, heartbeat) -> {
            ServerRecord known = meta.catalog().servers().get(name);
            ServerRecord next = recordOf(name, heartbeat, known);
            if (!next.equals(known)
                    && (heartbeat.bootstrapRecord() == null || bootstrapRecord.equals(heartbeat.bootstrapRecord()))) {
                found.add(next);
            }
        });
        return found;
    }

    /**
     * A removed server that has started again is a member, whatever store it has. That is as safe as the return of a server that was only down:
     * it has never left the groups of its streams, and learns from the catalog which of them are gone.
     */
    private static ServerRecord recordOf(String name, Heartbeat heartbeat, @Nullable ServerRecord known) {
        if (known == null || !known.excludes(heartbeat.profile().store(), heartbeat.run())) {
            return new ServerRecord(name, heartbeat.profile());
        }
        // An older version has not noted the run that it removed, so it may be this one.
        return known.removedRun() == null && !heartbeat.run().isEmpty() ? known.removedIn(heartbeat.run()) : known;
    }

    /** Removes a server; its streams move to others as soon as there are enough of them. */
    public CompletableFuture<Long> remove(ServerRecord server) {
        return meta.group().decide(change -> {
            if (meta.catalog().serverNames(false).equals(Set.of(server.name()))) {
                throw JetStreamError.RAFT_GENERAL.toException("the last server of a cluster cannot be removed");
            }
            Heartbeat last = meta.livePeers().lastOf(server.name());
            change.servers().add(server.removedIn(last == null ? "" : last.run()));
        });
    }

    /** Checks all streams and groups; called about once a second. */
    public void review() {
        if (meta.group().isLeader()) {
            List<StreamRecord> streams = meta.catalog().streams();
            moveMisplaced(streams);
            unfreezeStuck(streams);
            endUnusedGroups();
        }
    }

    /** Round-robin, so that streams for which there are no servers do not starve the others. */
    private void moveMisplaced(List<StreamRecord> streams) {
        Set<String> removed = meta.catalog().serverNames(true);
        List<StreamRecord> misplaced =
                streams.stream().filter(stream -> isMisplaced(stream, removed)).toList();
        int count = lastMove.isDone() ? Math.min(MOVES_AT_ONCE, misplaced.size()) : 0;
        for (int i = 0; i < count; i++) {
            StreamRecord stream = misplaced.get(Math.floorMod(turn++, misplaced.size()));
            lastMove = lacksReplicas(stream) && !stream.assignment().isReplicated()
                    ? moves.placeAdopted(stream.key(), meta.clusterOf(stream))
                    : moves.withinCluster(stream.key(), Set.of());
        }
    }

    private static boolean isMisplaced(StreamRecord stream, Set<String> removed) {
        List<String> servers = stream.destination().servers();
        return lacksReplicas(stream)
                || !Collections.disjoint(servers, removed)
                || !Collections.disjoint(servers, stream.evacuated());
    }

    /** A stream is adopted on one server, and rescued on those that are left, whatever its configuration says. */
    private static boolean lacksReplicas(StreamRecord stream) {
        return stream.destination().servers().size() != stream.config().numReplicas();
    }

    private void unfreezeStuck(List<StreamRecord> streams) {
        Set<MoveDecisions.Stage> frozen = streams.stream()
                .filter(stream -> stream.frozenAt() != 0)
                .map(stream -> Objects.requireNonNull(MoveDecisions.Stage.of(stream)))
                .collect(Collectors.toSet());
        overdue(
                        frozenSince,
                        frozen,
                        clusterClock.scaled(meta.livePeers().diskPace().allow(FROZEN_MAX)))
                .forEach(moves::unfreeze);
    }

    private void endUnusedGroups() {
        List<Long> overdue = overdue(unusedSince, unusedGroups(), UNUSED_MAX);
        if (!overdue.isEmpty()) {
            meta.group()
                    .decide(change ->
                            overdue.stream().filter(unusedGroups()::contains).forEach(change.removedGroups()::add));
        }
    }

    private Set<Long> unusedGroups() {
        return meta.catalog().groups().values().stream()
                .filter(group -> !meta.catalog().isUsed(group))
                .map(GroupRecord::id)
                .collect(Collectors.toSet());
    }

    /** The elements of {@code present} that every review has found for at least {@code limit}. */
    private <T> List<T> overdue(Map<T, Long> since, Set<T> present, Duration limit) {
        since.keySet().retainAll(present);
        return present.stream()
                .filter(each ->
                        clusterClock.hasPassed(limit, since.computeIfAbsent(each, first -> clusterClock.nanoTime())))
                .toList();
    }
}
