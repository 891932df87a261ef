package dev.natsbroker.broker.jetstream.replica.legacy;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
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
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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
    /** Requests the manifest and the list of its files. */
    private static final Call<Long, Offer> OFFER = new Call<>("copy-offer", Long.class, Offer.class);

    /** Requests a chunk of a file; a short chunk is the last. */
    private static final Call<Piece, byte[]> PIECE = new Call<>("copy-piece", Piece.class, byte[].class);

    /** Reports that the copied files were damaged. */
    private static final Call<String, Boolean> DAMAGE = new Call<>("copy-damage", String.class, Boolean.class);

    private static final int PIECE_BYTES = 1 << 20;

    /**
     * The files of a checkpoint.
     *
     * @param number identifies the offer
     * @param manifest null if that replica is damaged itself
     * @param files their paths below the data directory, with slashes
     */
    record Offer(long number, @Nullable Manifest manifest, List<String> files) {}

    /** @param file an index into the offer's file list */
    record Piece(long offer, int file, long position) {}

    private final ReplicaScope replica;
    private final ReplicaContext context;
    private final ReplicaState state;
    private final ReplicaFiles files;
    private final Disk disk;
    private final Source source = new Source();
    private final Path incoming;
    private boolean isClosed;

    /** The copies of the replica that has this state. */
    public FileCopies(ReplicaScope replica, ReplicaState state) {
        this.replica = replica;
        this.context = replica.context();
        this.state = state;
        this.files = replica.files();
        this.disk = context.disk();
        this.incoming = files.root().resolve("incoming");
    }

    @Override
    public void open(LongFunction<@Nullable Manifest> completeCheckpoint, Consumer<String> onDamage) {
        String group = replica.group();
        context.calls().answer(OFFER.about(group), replica.lane(), index -> {
            Manifest manifest = completeCheckpoint.apply(index);
            return manifest == null ? Retries.unavailable() : source.offer(manifest);
        });
        context.calls().answer(PIECE.about(group), replica.lane(), source::read);
        context.calls().answer(DAMAGE.about(group), replica.lane(), finding -> {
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
        return ask(server, OFFER, index).thenCompose(offer -> {
            Manifest manifest = offer.manifest();
            if (manifest == null) {
                return CompletableFuture.failedFuture(new IOException("server '" + server + "' is damaged"));
            }
            context.log()
                    .info("JetStream: group " + replica.group() + " copies "
                            + offer.files().size() + " files from server '" + server
                            + "', which runs an older version");
            return new Fetch(server, offer)
                    .run()
                    .thenCompose(copied -> verify(server, manifest))
                    .thenApply(verified -> () -> install(manifest));
        });
    }

    /** The other server may not have read its old messages for long: its damage must not spread. */
    private CompletableFuture<Void> verify(String server, Manifest manifest) {
        return replica.write(() -> state.verify(incoming, manifest)).whenComplete((done, failure) -> {
            if (failure != null && Retries.causeOf(failure) instanceof DamagedReplicaException damage) {
                ask(server, DAMAGE, "server '" + context.self() + "' has copied it and found: " + damage.getMessage());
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
        Path mark = files.data().resolve("damaged");
        boolean isThere = disk.exists(mark);
        if (isThere) {
            disk.delete(mark);
        }
        return isThere;
    }

    @Override
    public void removeLeftovers() throws IOException {
        Folders.remove(disk, incoming);
    }

    @Override
    public void close() {
        isClosed = true;
        source.withdraw();
        List.of(OFFER, PIECE, DAMAGE).forEach(call -> context.calls().forget(call.about(replica.group())));
    }

    /**
     * Serves the files of the last checkpoint. While another replica copies them, no new checkpoint is written, so that they do not change and the
     * log retains the entries after it.
     */
    private final class Source {
        /** A replica that sends no request for this long has finished or is gone. */
        private static final Duration TIMEOUT = Duration.ofSeconds(5);

        private @Nullable CompletableFuture<Offer> offer;
        private long usedAt;

        /** Whether the files have to stay as they are. */
        boolean isInUse() {
            return offer != null
                    && !context.clusterClock().hasPassed(context.clusterClock().scaled(TIMEOUT), usedAt);
        }

        /** The files are about to change. */
        void withdraw() {
            offer = null;
        }

        CompletableFuture<Offer> offer(Manifest manifest) {
            usedAt = context.clusterClock().nanoTime();
            if (offer == null || offer.isCompletedExceptionally()) {
                long number = usedAt;
                offer = replica.read(() -> new Offer(number, manifest, filesOf(manifest)));
            }
            return offer;
        }

        private List<String> filesOf(Manifest manifest) throws IOException {
            List<String> names = new ArrayList<>();
            for (String folder : manifest.folders()) {
                for (Path file : Folders.files(disk, files.data().resolve(folder))) {
                    names.add(files.data().relativize(file).toString().replace('\\', '/'));
                }
            }
            return names;
        }

        CompletableFuture<byte[]> read(Piece piece) {
            CompletableFuture<Offer> present = offer;
            if (present == null || !present.isDone() || present.join().number() != piece.offer()) {
                return Retries.unavailable();
            }
            usedAt = context.clusterClock().nanoTime();
            Path path = files.data().resolve(present.join().files().get(piece.file()));
            return replica.read(() -> read(path, piece.position()))
                    .thenCompose(bytes ->
                            offer == present ? CompletableFuture.completedFuture(bytes) : Retries.unavailable());
        }

        private byte[] read(Path path, long position) throws IOException {
            try (DiskFile file = disk.openExisting(path)) {
                ByteBuffer piece = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, file.size() - position));
                file.read(piece, position);
                return piece.array();
            }
        }
    }

    /** Copies the checkpoint that another replica has offered into the incoming directory. */
    private final class Fetch {
        private static final int FILES_AT_ONCE = 8;

        private final String server;
        private final Offer offer;
        private int next;

        Fetch(String server, Offer offer) {
            this.server = server;
            this.offer = offer;
        }

        /** Completes, or fails, when nothing is being written any more. */
        CompletableFuture<Void> run() {
            return replica.write(this::clearIncoming).thenCompose(cleared -> {
                List<CompletableFuture<Void>> workers = new ArrayList<>();
                for (int i = 0; i < FILES_AT_ONCE; i++) {
                    workers.add(new CompletableFuture<>());
                    fetch(next++, 0, workers.get(i));
                }
                return CompletableFuture.allOf(workers.toArray(CompletableFuture[]::new));
            });
        }

        private void clearIncoming() throws IOException {
            Folders.remove(disk, incoming);
            Folders.make(disk, incoming);
        }

        private void fetch(int file, long position, CompletableFuture<Void> worker) {
            if (file >= offer.files().size()) {
                worker.complete(null);
                return;
            }
            ask(server, PIECE, new Piece(offer.number(), file, position))
                    .thenCompose(piece -> replica.read(() -> write(offer.files().get(file), position, piece)))
                    .whenComplete((isLast, failure) -> {
                        if (failure != null) {
                            next = offer.files().size();
                            worker.completeExceptionally(failure);
                        } else if (isLast) {
                            fetch(next++, 0, worker);
                        } else {
                            fetch(file, position + PIECE_BYTES, worker);
                        }
                    });
        }

        /** Returns whether the file is complete. */
        private boolean write(String name, long position, byte[] piece) throws IOException {
            Path path = incoming.resolve(name).normalize();
            if (!path.startsWith(incoming.normalize())) {
                throw new IOException("The other server offers " + name + ", which is outside the replica");
            }
            disk.createDirectories(Objects.requireNonNull(path.getParent()));
            try (DiskFile file = disk.open(path)) {
                file.write(ByteBuffer.wrap(piece), position);
                boolean isLast = piece.length < PIECE_BYTES;
                if (isLast) {
                    file.force();
                }
                return isLast;
            }
        }
    }
}
