package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.Manifest.Replacement;
import dev.natsbroker.broker.replication.CompactedException;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a replica that is too far behind, or has lost its manifest, continue from another replica's checkpoint. Only the manifest is fetched:
 * the state follows the log immediately, and fetches what it lacks meanwhile. Owned by the replica's lane.
 */
final class CheckpointFetch {
    /** Requests the manifest of a checkpoint at or after an index. */
    static final Call<Long, Manifest> MANIFEST = new Call<>("manifest", Long.class, Manifest.class);

    /** The manifest of thousands of streams has megabytes, and the link may be slow. */
    private static final Duration MANIFEST_TIMEOUT = Duration.ofSeconds(20);

    /** A server that has just started knows its leader before it has the heartbeats of the others. */
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(3);

    private final ReplicaScope replica;
    private final ReplicaContext context;
    private final ReplicaState state;
    private final Set<String> initialMembers = new TreeSet<>();
    private boolean isCancelled;

    CheckpointFetch(ReplicaScope replica, ReplicaState state) {
        this.replica = replica;
        this.context = replica.context();
        this.state = state;
    }

    /** The lowest checkpoint index from which {@code log} can continue: an older checkpoint is useless to its replica. */
    private static CompletableFuture<Long> startOf(ReplicatedLog log) {
        return log.read(LogPosition.START, 1)
                .handle((piece, failure) ->
                        failure != null && Retries.causeOf(failure) instanceof CompactedException forgotten
                                ? forgotten.index()
                                : LogPosition.START.index());
    }

    /** Sets the servers to query while no voters are known. Called before the log is opened. */
    void knowInitialMembers(Set<String> servers) {
        initialMembers.addAll(servers);
    }

    /** Stops waiting for other servers, permanently. */
    void cancel() {
        isCancelled = true;
    }

    /**
     * Requests a checkpoint at or after {@code index} from the group's other servers in turn; fails if none is available now.
     *
     * @param trustsOwn whether this replica's manifest says what its files hold
     */
    CompletableFuture<Replacement> fetch(ReplicatedLog log, long index, boolean trustsOwn) {
        return new Retries(context.clusterClock(), replica.lane())
                .await(HEARTBEAT_TIMEOUT, () -> isCancelled || isFirstChoiceOnline(log.status()))
                .thenCompose(isOnline -> startOf(log))
                .thenComposeAsync(
                        start -> {
                            long least = Math.max(start, index);
                            CompletableFuture<Replacement> found =
                                    CompletableFuture.failedFuture(new IOException("none is online"));
                            for (String server : others(log.status())) {
                                found = found.exceptionallyCompose(failure -> fetchManifest(server, least, trustsOwn));
                            }
                            return found;
                        },
                        replica.lane());
    }

    /** Which heartbeat arrives first must not decide whose checkpoint is taken. */
    private boolean isFirstChoiceOnline(GroupStatus known) {
        String leader = known.leader();
        return leader == null || leader.equals(context.self())
                ? !others(known).isEmpty()
                : context.livePeers().isOnline(leader);
    }

    /** The leader comes first, because it is sure to have the log that follows its checkpoint. */
    private List<String> others(GroupStatus known) {
        Set<String> servers = new LinkedHashSet<>();
        // A new member knows no voters yet, and all initial members may have been replaced.
        Optional.ofNullable(known.leader()).ifPresent(servers::add);
        servers.addAll(known.voters().isEmpty() ? initialMembers : new TreeSet<>(known.voters()));
        servers.remove(context.self());
        return servers.stream().filter(context.livePeers()::isOnline).toList();
    }

    private CompletableFuture<Replacement> fetchManifest(String server, long index, boolean trustsOwn) {
        return context.calls()
                .ask(
                        server,
                        MANIFEST.about(replica.group()),
                        index,
                        replica.lane(),
                        context.livePeers().diskPace().allow(MANIFEST_TIMEOUT))
                .thenApply(other -> () -> {
                    Manifest own = trustsOwn ? replica.files().manifest() : null;
                    if (own != null && own.mark().index() >= other.mark().index()) {
                        return own;
                    }
                    Manifest rebased = state.rebase(own, other);
                    replica.files().write(rebased);
                    return rebased;
                });
    }
}
