package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Serves the last checkpoint to other replicas. While a replica of version 0.2.0 copies its files, no new checkpoint is written, so that they
 * do not change and the log retains the entries after it. Owned by the replica's lane.
 */
final class CopySource {

    /** A replica that sends no request for this long has finished or is gone. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ReplicaContext context;
    private final Executor lane;
    private final ReplicaFiles files;
    private final Checkpoints checkpoints;
    private @Nullable CompletableFuture<CopyCalls.Offer> offer;
    private long usedAt;

    CopySource(ReplicaContext context, Executor lane, ReplicaFiles files, Checkpoints checkpoints) {
        this.context = context;
        this.lane = lane;
        this.files = files;
        this.checkpoints = checkpoints;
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

    CompletableFuture<Manifest> manifest(long index) {
        Manifest manifest = checkpoints.toSkipTo(index);
        if (manifest.mark().index() < index) {
            checkpoints.request();
            return Retries.unavailable();
        }
        return CompletableFuture.completedFuture(manifest);
    }

    CompletableFuture<CopyCalls.Offer> offer(long index) {
        Manifest manifest = checkpoints.last();
        if (manifest.mark().index() < index || !checkpoints.isComplete()) {
            checkpoints.request();
            return Retries.unavailable();
        }
        usedAt = context.clusterClock().nanoTime();
        if (offer == null || offer.isCompletedExceptionally()) {
            long number = usedAt;
            offer = context.read(lane, () -> new CopyCalls.Offer(number, manifest, filesOf(manifest)));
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
        return context.read(lane, () -> read(path, piece.position()))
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
