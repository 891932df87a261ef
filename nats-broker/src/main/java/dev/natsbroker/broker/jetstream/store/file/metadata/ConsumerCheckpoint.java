package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.StateFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The consumers' part of one checkpoint: captured on the stream's lane, encoded and written on the sync thread. */
public final class ConsumerCheckpoint {
    final List<StateFile> files = new ArrayList<>();
    final List<String> obsoleteNames = new ArrayList<>();
    final List<Integer> obsoletePacks = new ArrayList<>();
    boolean hasPacks;

    /** Whether there may be packs on the disk before or after it. */
    public boolean hasPacks() {
        return hasPacks;
    }

    /** Writes the changed files, durably. */
    public void write(StoreContext context) throws IOException {
        for (StateFile file : files) {
            Path path = file.path(context.files());
            byte[] bytes = file.encode(context.asset());
            FileFrame.replace(context.disk(), path, bytes);
            FileFrame.writeCopy(context.disk(), context.files().consumerCopy(path), bytes);
        }
        if (!files.isEmpty()) {
            context.disk().syncDirectory(context.files().consumers());
        }
    }

    /** Deletes the files that hold no consumer any more, durably; after {@link #write}, because their consumers may have moved. */
    public void deleteObsolete(Disk disk, StreamFiles paths) throws IOException {
        List<Path> obsolete = new ArrayList<>();
        obsoleteNames.forEach(name -> obsolete.add(paths.consumer(name)));
        obsoletePacks.forEach(number -> obsolete.add(paths.pack(number)));
        for (Path path : obsolete) {
            disk.delete(path);
            disk.delete(paths.consumerCopy(path));
        }
        if (!obsolete.isEmpty()) {
            disk.syncDirectory(paths.consumers());
        }
    }
}
