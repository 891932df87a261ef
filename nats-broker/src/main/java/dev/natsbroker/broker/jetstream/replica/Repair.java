package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.jetstream.peer.Attempts;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.replication.ForgottenException;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogMark;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Gets a sound checkpoint from one of the other replicas, for one that is damaged or too far behind. Owned by the replica's lane. */
final class Repair {

    private final ReplicaContext context;
    private final Executor lane;
    private final String group;
    private final ReplicaFiles files;
    private final ReplicaState state;
    private final Set<String> founders = new TreeSet<>();
    private boolean isCancelled;

    Repair(ReplicaContext context, Executor lane, String group, ReplicaFiles files, ReplicaState state) {
        this.context = context;
        this.lane = lane;
        this.group = group;
        this.files = files;
        this.state = state;
    }

    /** The least index of a checkpoint that {@code log} continues: an older one is no use to its replica. */
    static CompletableFuture<Long> startOf(ReplicatedLog log) {
        return log.read(LogMark.START, 1)
                .handle((piece, failure) ->
                        failure != null && Attempts.causeOf(failure) instanceof ForgottenException forgotten
                                ? forgotten.index()
                                : LogMark.START.index());
    }

    /** Names the servers to ask while no voters are known. Called before the log is opened. */
    void knowFounders(Set<String> servers) {
        founders.addAll(servers);
    }

    /** Ends what is being copied soon, for good. */
    void cancel() {
        isCancelled = true;
    }

    /**
     * Asks the other servers of the group in turn for a checkpoint at or after {@code index}.
     *
     * @return the checkpoint that lies in the incoming folder, or nothing if all others are damaged; fails if none can be had now
     */
    CompletableFuture<Optional<Manifest>> fetch(GroupStatus known, long index) {
        return fetch(others(known), index);
    }

    /** The leader first: it is sure to have the log that follows its checkpoint. */
    private List<String> others(GroupStatus known) {
        Set<String> servers = new LinkedHashSet<>();
        // A newcomer knows no voters yet, and all founders may have been replaced.
        Optional.ofNullable(known.leader()).ifPresent(servers::add);
        servers.addAll(known.voters().isEmpty() ? founders : new TreeSet<>(known.voters()));
        servers.remove(context.self());
        return List.copyOf(servers);
    }

    private CompletableFuture<Optional<Manifest>> fetch(List<String> servers, long index) {
        if (servers.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        List<String> rest = servers.subList(1, servers.size());
        CompletableFuture<Optional<Manifest>> first = fetchFrom(servers.get(0), index);
        return first.exceptionally(failure -> Optional.empty())
                .thenCompose(found -> found.isPresent()
                        ? first
                        : fetch(rest, index)
                                .thenCompose(
                                        other -> other.isPresent() ? CompletableFuture.completedFuture(other) : first));
    }

    private CompletableFuture<Optional<Manifest>> fetchFrom(String server, long index) {
        return ask(server, CopyCalls.OFFER, index).thenCompose(offer -> {
            Manifest manifest = offer.manifest();
            if (manifest == null) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            context.log()
                    .info("JetStream: group " + group + " copies "
                            + offer.files().size() + " files from server '" + server + "'");
            return new CopyFetch(context, lane, files, offer, piece -> ask(server, CopyCalls.PIECE, piece))
                    .run()
                    .thenCompose(copied -> verify(server, manifest))
                    .thenApply(verified -> Optional.of(manifest));
        });
    }

    /** The other server may not have read its old messages for long: its damage must not spread. */
    private CompletableFuture<Void> verify(String server, Manifest manifest) {
        return context.write(lane, () -> state.verify(files.incoming(), manifest))
                .whenComplete((done, failure) -> {
                    if (failure != null && Attempts.causeOf(failure) instanceof DamagedReplicaException damage) {
                        ask(
                                server,
                                CopyCalls.DAMAGE,
                                "server '" + context.self() + "' has copied it and found: " + damage.getMessage());
                    }
                });
    }

    private <Q, A> CompletableFuture<A> ask(String server, Call<Q, A> call, Q question) {
        return isCancelled ? Attempts.unavailable() : context.calls().ask(server, call.about(group), question, lane);
    }
}
