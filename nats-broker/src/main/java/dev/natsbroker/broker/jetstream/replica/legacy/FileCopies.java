package dev.natsbroker.broker.jetstream.replica.legacy;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.peer.legacy.OlderServers;
import dev.natsbroker.broker.jetstream.replica.DamagedReplicaException;
import dev.natsbroker.broker.jetstream.replica.Manifest;
import dev.natsbroker.broker.jetstream.replica.OlderReplicas;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.jetstream.replica.ReplicaFiles;
import dev.natsbroker.broker.jetstream.replica.ReplicaScope;
import dev.natsbroker.broker.jetstream.replica.ReplicaState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Copies the files of one replica from and to servers of release 0.2.0. Owned by the replica's lane. It adds to the replica's directory:
 *
 * <pre>
 *   data/damaged   that release has found damage, and has not repaired it
 *   incoming/      the data of another replica, while it is being copied
 *   outdated/      the data that it replaces, while that is being removed
 * </pre>
 */
public final class FileCopies implements OlderReplicas {
    private final ReplicaScope replica;
    private final ReplicaContext context;
    private final ReplicaState state;
    private final CopySource source;
    private final Path incoming;
    private boolean isClosed;

    /** The copies of the replica that has this state. */
    public FileCopies(ReplicaScope replica, ReplicaState state) {
        this.replica = replica;
        this.context = replica.context();
        this.state = state;
        this.source = new CopySource(replica);
        this.incoming = replica.files().root().resolve("incoming");
    }

    @Override
    public void open(LongFunction<@Nullable Manifest> completeCheckpoint, Consumer<String> onDamage) {
        String group = replica.group();
        context.calls().answer(CopyCalls.OFFER.about(group), replica.lane(), index -> {
            Manifest manifest = completeCheckpoint.apply(index);
            return manifest == null ? Retries.unavailable() : source.offer(manifest);
        });
        context.calls().answer(CopyCalls.PIECE.about(group), replica.lane(), source::read);
        context.calls().answer(CopyCalls.DAMAGE.about(group), replica.lane(), finding -> {
            onDamage.accept(finding);
            return CompletableFuture.completedFuture(true);
        });
    }

    @Override
    public boolean includes(String server) {
        return OlderServers.copiesFilesOnly(context.livePeers(), server);
    }

    @Override
    public CompletableFuture<Manifest.Replacement> fetch(String server, long index) {
        return ask(server, CopyCalls.OFFER, index).thenCompose(offer -> {
            Manifest manifest = offer.manifest();
            if (manifest == null) {
                return CompletableFuture.failedFuture(new IOException("server '" + server + "' is damaged"));
            }
            context.log()
                    .info("JetStream: group " + replica.group() + " copies "
                            + offer.files().size() + " files from server '" + server
                            + "', which runs an older version");
            return new CopyFetch(replica, incoming, offer, piece -> ask(server, CopyCalls.PIECE, piece))
                    .run()
                    .thenCompose(copied -> verify(server, manifest))
                    .thenApply(verified -> () -> install(manifest));
        });
    }

    /** The other server may not have read its old messages for long: its damage must not spread. */
    private CompletableFuture<Void> verify(String server, Manifest manifest) {
        return replica.write(() -> state.verify(incoming, manifest)).whenComplete((done, failure) -> {
            if (failure != null && Retries.causeOf(failure) instanceof DamagedReplicaException damage) {
                ask(
                        server,
                        CopyCalls.DAMAGE,
                        "server '" + context.self() + "' has copied it and found: " + damage.getMessage());
            }
        });
    }

    private <Q, A> CompletableFuture<A> ask(String server, Call<Q, A> call, Q question) {
        return isClosed
                ? Retries.unavailable()
                : context.calls().ask(server, call.about(replica.group()), question, replica.lane());
    }

    /** Replaces the current files with the copied ones. A crash in between leaves none, and they are copied again. */
    private Manifest install(Manifest manifest) throws IOException {
        Disk disk = context.disk();
        ReplicaFiles files = replica.files();
        Path outdated = files.root().resolve("outdated");
        Folders.sync(disk, incoming);
        files.writeTo(incoming, manifest);
        Folders.remove(disk, outdated);
        if (disk.exists(files.data())) {
            disk.move(files.data(), outdated);
            disk.syncDirectory(files.root());
        }
        disk.move(incoming, files.data());
        disk.syncDirectory(files.root());
        Folders.remove(disk, outdated);
        return manifest;
    }

    @Override
    public boolean areCopying() {
        return source.isInUse();
    }

    @Override
    public void withdraw() {
        source.withdraw();
    }

    @Override
    public boolean takeDamageMark() throws IOException {
        Path mark = replica.files().data().resolve("damaged");
        boolean isThere = context.disk().exists(mark);
        if (isThere) {
            context.disk().delete(mark);
        }
        return isThere;
    }

    @Override
    public void removeLeftovers() throws IOException {
        Folders.remove(context.disk(), incoming);
    }

    @Override
    public void close() {
        isClosed = true;
        source.withdraw();
        List.of(CopyCalls.OFFER, CopyCalls.PIECE, CopyCalls.DAMAGE)
                .forEach(call -> context.calls().forget(call.about(replica.group())));
    }
}
