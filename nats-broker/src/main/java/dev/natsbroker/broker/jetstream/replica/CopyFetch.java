package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Copies the checkpoint that another replica has offered into the incoming directory. Owned by the replica's lane; used once. */
final class CopyFetch {

    private static final int FILES_AT_ONCE = 8;

    private final ReplicaContext context;
    private final Executor lane;
    private final ReplicaFiles files;
    private final Function<CopyCalls.Piece, CompletableFuture<byte[]>> source;
    private final CopyCalls.Offer offer;
    private int next;

    CopyFetch(
            ReplicaContext context,
            Executor lane,
            ReplicaFiles files,
            CopyCalls.Offer offer,
            Function<CopyCalls.Piece, CompletableFuture<byte[]>> source) {
        this.context = context;
        this.lane = lane;
        this.files = files;
        this.offer = offer;
        this.source = source;
    }

    /** Completes, or fails, when nothing is being written any more. */
    CompletableFuture<Void> run() {
        return context.write(lane, files::clearIncoming).thenCompose(cleared -> {
            List<CompletableFuture<Void>> workers = new ArrayList<>();
            for (int i = 0; i < FILES_AT_ONCE; i++) {
                workers.add(new CompletableFuture<>());
                fetch(next++, 0, workers.get(i));
            }
            return CompletableFuture.allOf(workers.toArray(CompletableFuture[]::new));
        });
    }

    private void fetch(int file, long position, CompletableFuture<Void> worker) {
        if (file >= offer.files().size()) {
            worker.complete(null);
            return;
        }
        source.apply(new CopyCalls.Piece(offer.number(), file, position))
                .thenCompose(piece ->
                        context.read(lane, () -> write(offer.files().get(file), position, piece)))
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
        Path path = files.incoming().resolve(name).normalize();
        if (!path.startsWith(files.incoming().normalize())) {
            throw new IOException("The other server offers " + name + ", which is outside the replica");
        }
        context.disk().createDirectories(Objects.requireNonNull(path.getParent()));
        try (DiskFile file = context.disk().open(path)) {
            file.write(ByteBuffer.wrap(piece), position);
            boolean isLast = piece.length < CopyCalls.PIECE_BYTES;
            if (isLast) {
                file.force();
            }
            return isLast;
        }
    }
}
