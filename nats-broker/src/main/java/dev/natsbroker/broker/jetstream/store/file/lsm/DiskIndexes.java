package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.disk.Disk;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/**
 * What the indexes of one stream need to move to disk.
 *
 * @param background writes and merges runs
 * @param onLarge is called shortly before an index moves to disk, from when on queries may block on disk I/O
 */
public record DiskIndexes(Disk disk, IndexMemory memory, Executor background, Runnable onLarge) {

    public DiskIndexOptions options() {
        return memory.options();
    }

    public DiskMap newMap(Path directory) {
        return new DiskMap(disk, directory, memory, background);
    }

    public SpillTrigger newTrigger() {
        return new SpillTrigger(memory.newTableShare(), onLarge);
    }
}
