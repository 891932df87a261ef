package dev.natsbroker.broker.jetstream.store.file.ids;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.lsm.MapSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The message ids' part of one checkpoint: filled by {@link StoredIds} on the lane, written on the sync thread. */
public final class IdCheckpoint {

    /** The entries are encoded by the writing thread. */
    final Map<Path, DedupeTable.Entries> grown = new LinkedHashMap<>();

    final List<Path> unsynced = new ArrayList<>();

    @Nullable
    MapSnapshot index;

    /** Writes and syncs the files; returns whether the message directory needs a sync. */
    public boolean writeParts(Disk disk, long asset) throws IOException {
        unsynced.removeIf(
                path -> !disk.exists(path)); // an attempt that ran out of space later has deleted the obsolete ones
        for (Path path : unsynced) {
            try (DiskFile file = disk.openExisting(path)) {
                file.force();
            }
        }
        for (Map.Entry<Path, DedupeTable.Entries> part : grown.entrySet()) {
            FileFrame.replace(disk, part.getKey(), IdPart.encode(asset, part.getValue()));
        }
        return !unsynced.isEmpty() || !grown.isEmpty();
    }

    /** The index of the spilled ids; null if there are none. */
    public @Nullable MapSnapshot index() {
        return index;
    }
}
