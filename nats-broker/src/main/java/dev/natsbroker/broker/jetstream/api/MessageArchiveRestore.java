package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveReader;
import dev.natsbroker.broker.jetstream.engine.StreamRestore;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.lane.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Restores an archive of messages and consumers. A small chunk can decompress to any size, so it is unpacked in batches, each of which is
 * written, and thereby checked against the limits, before the next. Owned by the control lane.
 */
final class MessageArchiveRestore {
    private static final int BATCH_BYTES = 1 << 20;

    private final Lane lane;
    private final StreamRestore restore;
    private final ArchiveReader archive;
    private final RestoreMemory.Share memory;

    /** @param archive reserves each of its entries in {@code memory} */
    MessageArchiveRestore(Lane lane, StreamRestore restore, ArchiveReader archive, RestoreMemory.Share memory) {
        this.lane = lane;
        this.restore = restore;
        this.archive = archive;
        this.memory = memory;
    }

    /** Completes when the entries that the archive has received so far are written. */
    CompletableFuture<Void> unpack() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        unpackBatch(done);
        return done;
    }

    private void unpackBatch(CompletableFuture<Void> done) {
        List<ArchiveEntry> messages = new ArrayList<>();
        boolean hasMore;
        try {
            hasMore = readBatch(messages);
        } catch (RuntimeException e) {
            done.completeExceptionally(e);
            return;
        }
        Consumer<Stream> write = stream -> messages.forEach(entry -> StreamRestore.append(stream, entry.toMessage()));
        CompletableFuture<Void> written = hasMore ? restore.runDurably(write) : restore.run(write);
        written.whenCompleteAsync(
                (nothing, failure) -> {
                    messages.forEach(entry -> memory.release(entry.memoryBytes()));
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    } else if (hasMore) {
                        lane.executeNext(() -> unpackBatch(done));
                    } else {
                        done.complete(null);
                    }
                },
                lane);
    }

    /** Returns whether the batch is full. */
    private boolean readBatch(List<ArchiveEntry> messages) {
        long bytes = 0;
        while (bytes < BATCH_BYTES) {
            ArchiveEntry entry = archive.next();
            if (entry == null) {
                return false;
            }
            bytes += entry.memoryBytes();
            if (entry.isMessage()) {
                messages.add(entry);
            } else {
                takeFile(entry);
            }
        }
        return true;
    }

    private void takeFile(ArchiveEntry file) {
        String name = file.text();
        if (name.equals(ArchiveEntry.STATE)) {
            restore.requireSpaceFor(StreamState.read(file.payload()).bytes());
        } else if (name.startsWith(ArchiveEntry.CONSUMERS)) {
            restore.add(name.substring(ArchiveEntry.CONSUMERS.length()), ConsumerArchive.fromBytes(file.payload()));
        }
    }
}
