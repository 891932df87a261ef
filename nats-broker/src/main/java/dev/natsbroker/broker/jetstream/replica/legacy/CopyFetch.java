package dev.natsbroker.broker.jetstream.replica.legacy;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.jetstream.replica.ReplicaScope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Copies the checkpoint that another replica has offered into the incoming directory. Owned by the replica's lane; used once. */
final class CopyFetch {
    private static final int FILES_AT_ONCE = 8;

    private final ReplicaScope replica;
    private final Disk disk;
    private final Path incoming;
    private final Function<CopyCalls.Piece, CompletableFuture<byte[]>> source;
    private final CopyCalls.Offer offer;
    private int next;

    CopyFetch(
            ReplicaScope replica,
            Path incoming,
            CopyCalls.Offer offer,
            Function<CopyCalls.Piece, CompletableFuture<byte[]>> source) {
        this.replica = replica;
        this.disk = replica.context().disk();
        this.incoming = incoming;
        this.offer = offer;
        this.source = source;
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
        source.apply(new CopyCalls.Piece(offer.number(), file, position))
                .thenCompose(piece -> replica.read(() -> write(offer.files().get(file), position, piece)))
                .whenComplete((isLast, failure) -> {
                    if (failure != null) {
                        next = offer.files().size();
                        worker.completeExceptionally(failure);
                    } else if (isLast) {
                        fetch(next++, 0, worker);
                    } else {
                        fetch(file, position + CopyCalls.PIECE_BYTES, worker);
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
            boolean isLast = piece.length < CopyCalls.PIECE_BYTES;
            if (isLast) {
                file.force();
            }
            return isLast;
        }
    }
}
