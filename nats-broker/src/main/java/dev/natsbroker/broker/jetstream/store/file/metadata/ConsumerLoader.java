package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.ConsumerFile;
import dev.natsbroker.broker.jetstream.store.file.format.ConsumerPack;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.format.UnreadableStoreException;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the consumers' files when a stream is opened, falling back to the backup if a file is missing or damaged. Used by one thread, once. */
record ConsumerLoader(StoreContext context, Receiver receiver) {
    /** Receives the consumers that were read. */
    interface Receiver {
        /** @throws IllegalArgumentException if the snapshot is invalid */
        void loaded(ConsumerFile file, boolean isPacked, boolean isCopy);
    }

    void load(FoundFiles found) throws IOException {
        Set<Path> originals = new TreeSet<>();
        for (Path path : found.consumers()) {
            Path original = StreamFiles.isConsumer(path) || StreamFiles.isPack(path)
                    ? path
                    : context.files().consumerOfCopy(path);
            if (original != null) {
                originals.add(original);
            }
        }
        for (Path original : originals) {
            String problem = load(original, StreamFiles.isPack(original), false);
            if (problem != null) {
                loadCopy(original, problem);
            }
        }
    }

    private void loadCopy(Path original, String problem) throws IOException {
        Disk disk = context.disk();
        Path copy = context.files().consumerCopy(original);
        boolean isPack = StreamFiles.isPack(original);
        String what = isPack ? "A pack of consumers" : "A consumer";
        boolean wasThere = disk.exists(original);
        FileFrame.putAside(disk, original);
        if (disk.exists(copy) && load(copy, isPack, true) == null) {
            context.damage().mended(what + " is read from " + copy + ": " + problem);
        } else if (wasThere) {
            context.damage()
                    .report(what + " is lost, its file is kept with the suffix .damaged: " + problem + " (" + original
                            + ")");
        } else {
            disk.delete(copy); // the power failed before the first checkpoint of the file was complete
        }
    }

    /** Loads one file; returns why it cannot be read, or null. */
    private @Nullable String load(Path path, boolean isPack, boolean isCopy) throws IOException {
        try {
            if (isPack) {
                ConsumerPack.read(context.disk(), path, context.asset())
                        .forEach(file -> receiver.loaded(file, true, isCopy));
            } else {
                receiver.loaded(ConsumerFile.read(context.disk(), path, context.asset()), false, isCopy);
            }
            return null;
        } catch (DamagedFileException | NoSuchFileException | IllegalArgumentException | UnreadableStoreException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
