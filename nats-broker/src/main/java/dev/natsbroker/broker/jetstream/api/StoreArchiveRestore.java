package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveException;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveReader;
import dev.natsbroker.broker.jetstream.api.archive.TarUnpacker;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamRestore;
import dev.natsbroker.broker.jetstream.engine.disk.ScratchSpace;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignDamageException;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignMessages;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.text.GoQuote;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Restores the archive of a nats-server before 2.15, which holds the files of its store. Their index comes last, so they are unpacked first, and then
 * read as in a takeover. Called on the control lane; each call follows the end of the one before, and uses the disk in the background.
 */
final class StoreArchiveRestore {
    private static final int BATCH_BYTES = 1 << 20;
    private static final int BATCH_MESSAGES = 2_048;

    private final ApiContext context;
    private final Executor background;
    private final StreamRestore restore;
    private final ArchiveReader archive;
    private final RestoreMemory.Share memory;
    private final ForeignFolder folder;
    private final TarUnpacker unpacker;

    /** A step that blocks on disk I/O. */
    private interface DiskStep<T> {
        T run() throws IOException;
    }

    /** @param archive has found a tar file, and belongs to this object from now on */
    StoreArchiveRestore(
            ApiContext context,
            JetStreamAccount account,
            String stream,
            StreamRestore restore,
            ArchiveReader archive,
            RestoreMemory.Share memory) {
        ScratchSpace scratch = account.context().stores().scratch();
        this.context = context;
        this.background = scratch.background();
        this.restore = restore;
        this.archive = archive;
        this.memory = memory;
        this.folder = new ForeignFolder(
                scratch.disk(),
                scratch.directory().resolve(context.ids().get()),
                account.name(),
                stream,
                EncryptionOptions.NONE);
        this.unpacker = new TarUnpacker(folder.disk(), folder.path());
    }

    /** Completes when the chunk is unpacked. */
    CompletableFuture<Void> add(byte[] chunk) {
        if (unpacker.isComplete()) {
            return CompletableFuture.completedFuture(null);
        }
        archive.add(chunk, 0, chunk.length);
        return unpack();
    }

    /** A small chunk can decompress to any size, so the limits are checked after each part. */
    private CompletableFuture<Void> unpack() {
        long reserved = unpacker.metadataBytes();
        return inBackground(() -> {
                    byte[] part = archive.nextOfTar();
                    unpacker.add(part);
                    return part.length > 0 && !unpacker.isComplete();
                })
                .thenCompose(hasMore -> {
                    CompletableFuture<Void> fits = restore.requireSpaceFor(unpacker.cost())
                            .thenRunAsync(() -> memory.reserve(unpacker.metadataBytes() - reserved), context.lane());
                    return continueIf(hasMore, fits, this::unpack);
                });
    }

    /** Completes when the stream has the archive's messages, and the restore its consumers. */
    CompletableFuture<Void> finish() {
        return inBackground(this::open)
                .thenCompose(this::copyMessages)
                .thenComposeAsync(copied -> copyConsumers(), context.lane());
    }

    private ForeignMessages open() throws IOException {
        if (!unpacker.isComplete()) {
            throw new ArchiveException("unexpected EOF");
        }
        try {
            ForeignStream.open(folder);
        } catch (ForeignDamageException e) {
            throw new ArchiveException("the archive's meta.inf is damaged, or not that of the stream " + folder.name()
                    + ": restore it under its own name");
        }
        return new ForeignMessages(folder, this::damaged);
    }

    private CompletableFuture<Void> copyMessages(ForeignMessages messages) {
        return inBackground(() -> nextBatch(messages)).thenCompose(batch -> {
            CompletableFuture<Void> written = restore.runDurably(stream -> append(batch, messages, stream));
            return continueIf(!batch.isEmpty(), written, () -> copyMessages(messages));
        });
    }

    private static List<ArchiveEntry> nextBatch(ForeignMessages messages) throws IOException {
        List<ArchiveEntry> batch = new ArrayList<>();
        long bytes = 0;
        for (NewMessage message = messages.next(); message != null; message = messages.next()) {
            if (messages.isLive()) {
                batch.add(ArchiveEntry.copyOf(message));
                bytes += message.subjectLength + message.headersLength + message.payloadLength;
            }
            if (bytes >= BATCH_BYTES || batch.size() == BATCH_MESSAGES) {
                break;
            }
        }
        return batch;
    }

    private static void append(List<ArchiveEntry> batch, ForeignMessages messages, Stream stream) {
        batch.forEach(entry -> StreamRestore.append(stream, entry.toMessage()));
        if (batch.isEmpty() && messages.lastSequence() > stream.store().lastSequence()) {
            stream.store().skipTo(messages.lastSequence(), messages.lastTimeNanos());
        }
    }

    private CompletableFuture<Void> copyConsumers() {
        Map<String, ConsumerArchive> converted = new LinkedHashMap<>();
        return inBackground(() -> ForeignConsumer.allOf(folder, this::damaged))
                .thenCompose(consumers -> restore.run(stream -> consumers.forEach(consumer -> converted.put(
                        consumer.name(),
                        new ConsumerArchive(
                                consumer.config(),
                                consumer.stateIn(stream.store(), context.clock().epochNanos()))))))
                .thenRunAsync(() -> converted.forEach(restore::add), context.lane());
    }

    private void damaged(String loss) {
        context.log().warn("JetStream: restore of stream " + folder.label() + ": " + GoQuote.quote(relative(loss)));
    }

    /** Clients must not learn the paths of the server. */
    private String relative(String text) {
        return text.replace(folder.path().toString(), "archive");
    }

    /** Deletes the unpacked files. */
    void close() {
        inBackground(() -> {
            folder.disk().discard(folder.path());
            return true;
        });
    }

    private CompletableFuture<Void> continueIf(
            boolean hasMore, CompletableFuture<Void> step, Supplier<CompletableFuture<Void>> next) {
        return hasMore ? step.thenComposeAsync(done -> next.get(), context.lane()) : step;
    }

    /** The future completes on the control lane. */
    private <T> CompletableFuture<T> inBackground(DiskStep<T> step) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return step.run();
                            } catch (IOException e) {
                                throw new ArchiveException(relative(String.valueOf(e.getMessage())));
                            }
                        },
                        background)
                .whenCompleteAsync((result, failure) -> {}, context.lane());
    }
}
