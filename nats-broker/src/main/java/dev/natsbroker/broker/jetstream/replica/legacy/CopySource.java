package dev.natsbroker.broker.jetstream.replica.legacy;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.Manifest;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.jetstream.replica.ReplicaFiles;
import dev.natsbroker.broker.jetstream.replica.ReplicaScope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves the files of the last checkpoint. While another replica copies them, no new checkpoint is written, so that they do not change and the
 * log retains the entries after it. Owned by the replica's lane.
 */
final class CopySource {
    /** A replica that sends no request for this long has finished or is gone. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ReplicaScope replica;
    private final ReplicaContext context;
    private final ReplicaFiles files;
    private @Nullable CompletableFuture<CopyCalls.Offer> offer;
    private long usedAt;

    CopySource(ReplicaScope replica) {
        this.replica = replica;
        this.context = replica.context();
        this.files = replica.files();
    }

    /** Whether the files have to stay as they are. */
    boolean isInUse() {
        return offer != null
                && !context.clusterClock().hasPassed(context.clusterClock().scaled(TIMEOUT), usedAt);
    }

    /** The files are about to change. */
    void withdraw() {
        offer = null;
    }

    CompletableFuture<CopyCalls.Offer> offer(Manifest manifest) {
        usedAt = context.clusterClock().nanoTime();
        if (offer == null || offer.isCompletedExceptionally()) {
            long number = usedAt;
            offer = replica.read(() -> new CopyCalls.Offer(number, manifest, filesOf(manifest)));
        }
        return offer;
    }

    private List<String> filesOf(Manifest manifest) throws IOException {
        List<String> names = new ArrayList<>();
        for (String folder : manifest.folders()) {
            for (Path file : Folders.files(context.disk(), files.data().resolve(folder))) {
                names.add(files.data().relativize(file).toString().replace('\\', '/'));
            }
        }
        return names;
    }

    CompletableFuture<byte[]> read(CopyCalls.Piece piece) {
        CompletableFuture<CopyCalls.Offer> present = offer;
        if (present == null || !present.isDone() || present.join().number() != piece.offer()) {
            return Retries.unavailable();
        }
        usedAt = context.clusterClock().nanoTime();
        Path path = files.data().resolve(present.join().files().get(piece.file()));
        return replica.read(() -> read(path, piece.position()))
                .thenCompose(
                        bytes -> offer == present ? CompletableFuture.completedFuture(bytes) : Retries.unavailable());
    }

    private byte[] read(Path path, long position) throws IOException {
        try (DiskFile file = context.disk().openExisting(path)) {
            ByteBuffer piece = ByteBuffer.allocate((int) Math.min(CopyCalls.PIECE_BYTES, file.size() - position));
            file.read(piece, position);
            return piece.array();
        }
    }
}
