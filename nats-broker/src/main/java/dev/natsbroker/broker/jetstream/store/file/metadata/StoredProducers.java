package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.jetstream.store.ProducerTable;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.NewFile;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Persists the {@link ProducerTable} of a stream. Each checkpoint writes it under its own number, because a table is right only for the
 * messages that it was captured with: one that an older release has left behind must not pass for current. Owned by the stream's lane.
 */
public final class StoredProducers implements ProducerTable.Log {
    private final StoreContext context;
    private final ProducerTable table;

    /** The file of the last checkpoint that was loaded or captured. */
    private @Nullable Path file;

    /** The position after the last entry that this server has logged. */
    private long loggedAt;

    public StoredProducers(StoreContext context, LongSupplier lastSequence) {
        this.context = context;
        this.table = new ProducerTable(lastSequence, this);
    }

    public ProducerTable table() {
        return table;
    }

    @Override
    public void append(byte[] entry, int length) {
        context.health().ensureAlive();
        context.entries().producers(entry, length);
        context.progress().markDirty();
        loggedAt = context.log().position();
    }

    @Override
    public boolean needsEntry() {
        return loggedAt <= context.log().blockStart();
    }

    /** Applies an entry of the log. */
    public void replay(byte[] bytes, int offset, int length) {
        table.replay(bytes, offset, length);
        context.progress().markDirty();
    }

    /** Loads the table of the checkpoint, or else the secret of an earlier one, and removes the other files. */
    public void load(FoundFiles found, @Nullable CheckpointFile checkpoint) throws IOException {
        long number = checkpoint == null ? Long.MAX_VALUE : checkpoint.number();
        List<Path> files = found.own().stream()
                .filter(path -> StreamFiles.checkpointOfProducers(path) >= 0)
                .toList();
        Path best = files.stream()
                .filter(path -> StreamFiles.checkpointOfProducers(path) <= number)
                .max(Comparator.comparingLong(StreamFiles::checkpointOfProducers))
                .orElse(null);
        for (Path path : files) {
            if (StreamFiles.checkpointOfProducers(path) > number) {
                context.disk().delete(path);
            } else if (!path.equals(best)) {
                context.disk().discard(path);
            }
        }
        if (best != null && read(best) && table.hasSecret() && StreamFiles.checkpointOfProducers(best) != number) {
            lose(best + " does not belong to the last checkpoint");
        }
    }

    private boolean read(Path path) throws IOException {
        try {
            FileFrame frame = FileFrame.read(context.disk(), path, FileFrame.PRODUCERS);
            table.restore(Arrays.copyOfRange(frame.bytes(), FileFrame.BODY, frame.end()));
            file = path;
            return true;
        } catch (DamagedFileException | NoSuchFileException e) {
            FileFrame.putAside(context.disk(), path);
            lose(String.valueOf(e.getMessage()));
            return false;
        }
    }

    /** Reports that the table is not that of the messages. A replica fetches it from the others. */
    public void lose(String why) {
        context.damage().report(RepairPart.DESCRIPTION, "It is unknown what the producers have stored: " + why);
        forgetAll();
    }

    /** See {@link ProducerTable#forgetAll}. */
    public void forgetAll() {
        if (table.hasSecret()) {
            table.forgetAll();
            context.progress().markDirty();
        }
    }

    /**
     * Captures the file for checkpoint {@code number}, and adds the one before it to {@code obsolete}. A stream that has lost its secret writes an
     * empty one, because a crash may leave the one before it.
     */
    public @Nullable NewFile capture(long number, List<Path> obsolete) {
        Path next = context.files().producers(number);
        if (file != null) {
            obsolete.add(file);
        }
        obsolete.remove(next); // the numbers start again after the loss of a checkpoint
        file = table.hasSecret() || file != null ? next : null;
        return file == null
                ? null
                : new NewFile(file, FileFrame.of(FileFrame.PRODUCERS, context.asset(), table.snapshot()));
    }
}
