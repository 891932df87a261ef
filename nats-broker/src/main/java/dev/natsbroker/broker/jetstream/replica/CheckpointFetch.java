package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.replication.CompactedException;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Lets a replica that is too far behind, or has lost its manifest, continue from another replica's checkpoint. Only the manifest is fetched:
 * the state follows the log immediately, and fetches what it lacks meanwhile. Owned by the replica's lane.
 */
final class CheckpointFetch {
    /** The manifest of thousands of streams has megabytes, and the link may be slow. */
    private static final Duration MANIFEST_TIMEOUT = Duration.ofSeconds(20);

    /** A server that has just started knows its leader before it has the heartbeats of the others. */
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(3);

    /** Writes the replica's new files; runs in the background while the state is unloaded. */
    interface Replacement {
        Manifest install() throws IOException;
    }

    private final ReplicaContext context;
    private final Executor lane;
    private final String group;
    private final ReplicaFiles files;
    private final ReplicaState state;
    private final Set<String> initialMembers = new TreeSet<>();
    private boolean isCancelled;

    CheckpointFetch(ReplicaContext context, Executor lane, String group, ReplicaFiles files, ReplicaState state) {
        this.context = context;
        this.lane = lane;
        this.group = group;
        this.files = files;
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

    /** Cancels any copy soon, and permanently. */
    void cancel() {
        isCancelled = true;
    }

    /**
     * Requests a checkpoint at or after {@code index} from the group's other servers in turn; fails if none is available now.
     *
     * @param trustsOwn whether this replica's manifest says what its files hold
     */
    CompletableFuture<Replacement> fetch(ReplicatedLog log, long index, boolean trustsOwn) {
        return new Retries(context.clusterClock(), lane)
                .await(
                        HEARTBEAT_TIMEOUT,
                        () -> isCancelled || !others(log.status()).isEmpty())
                .thenCompose(isAnyOnline -> startOf(log))
                .thenComposeAsync(
                        start -> {
                            long least = Math.max(start, index);
                            CompletableFuture<Replacement> found =
                                    CompletableFuture.failedFuture(new IOException("none is online"));
                            for (String server : others(log.status())) {
                                found = found.exceptionallyCompose(
                                        failure -> context.livePeers().copiesFilesOnly(server)
                                                ? copyFiles(server, least)
                                                : fetchManifest(server, least, trustsOwn));
                            }
                            return found;
                        },
                        lane);
    }

    /** Servers that send a manifest come first, and among them the leader, which is sure to have the log that follows its checkpoint. */
    private List<String> others(GroupStatus known) {
        Set<String> servers = new LinkedHashSet<>();
        // A new member knows no voters yet, and all initial members may have been replaced.
        Optional.ofNullable(known.leader()).ifPresent(servers::add);
        servers.addAll(known.voters().isEmpty() ? initialMembers : new TreeSet<>(known.voters()));
        servers.remove(context.self());
        return servers.stream()
                .filter(context.livePeers()::isOnline)
                .sorted(Comparator.comparing(context.livePeers()::copiesFilesOnly))
                .toList();
    }

    private CompletableFuture<Replacement> fetchManifest(String server, long index, boolean trustsOwn) {
        return context.calls()
                .ask(server, CopyCalls.MANIFEST.about(group), index, lane, MANIFEST_TIMEOUT)
                .thenApply(other -> () -> {
                    Manifest own = trustsOwn ? files.manifest() : null;
                    if (own != null && own.mark().index() >= other.mark().index()) {
                        return own;
                    }
                    Manifest rebased = state.rebase(own, other);
                    files.write(rebased);
                    return rebased;
                });
    }

    private CompletableFuture<Replacement> copyFiles(String server, long index) {
        return ask(server, CopyCalls.OFFER, index).thenCompose(offer -> {
            Manifest manifest = offer.manifest();
            if (manifest == null) {
                return CompletableFuture.failedFuture(new IOException("server '" + server + "' is damaged"));
            }
            context.log()
                    .info("JetStream: group " + group + " copies "
                            + offer.files().size() + " files from server '" + server
                            + "', which runs an older version");
            return new CopyFetch(context, lane, files, offer, piece -> ask(server, CopyCalls.PIECE, piece))
                    .run()
                    .thenCompose(copied -> verify(server, manifest))
                    .thenApply(verified -> () -> {
                        files.install(manifest);
                        return manifest;
                    });
        });
    }

    /** The other server may not have read its old messages for long: its damage must not spread. */
    private CompletableFuture<Void> verify(String server, Manifest manifest) {
        return context.write(lane, () -> state.verify(files.incoming(), manifest))
                .whenComplete((done, failure) -> {
                    if (failure != null && Retries.causeOf(failure) instanceof DamagedReplicaException damage) {
                        ask(
                                server,
                                CopyCalls.DAMAGE,
                                "server '" + context.self() + "' has copied it and found: " + damage.getMessage());
                    }
                });
    }

    private <Q, A> CompletableFuture<A> ask(String server, Call<Q, A> call, Q question) {
        return isCancelled ? Retries.unavailable() : context.calls().ask(server, call.about(group), question, lane);
    }
}
