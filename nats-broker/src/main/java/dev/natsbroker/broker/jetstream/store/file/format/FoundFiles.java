package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The files found in a stream's directories when it was opened. Each directory is listed once, because startup opens thousands of streams.
 *
 * @param own the files in the stream's directory
 * @param messages the files in its message directory
 * @param consumers the files in its consumer directory
 */
public record FoundFiles(List<Path> own, List<Path> messages, List<Path> consumers) {
    /** Lists the directories and creates missing ones, because copies of a store often lack empty directories. */
    public static FoundFiles list(Disk disk, StreamFiles files) throws IOException {
        List<Path> own = disk.list(files.directory());
        return new FoundFiles(own, listOrMake(disk, files.messages()), listOrMake(disk, files.consumers()));
    }

    private static List<Path> listOrMake(Disk disk, Path directory) throws IOException {
        List<Path> found = disk.list(directory);
        if (found.isEmpty() && !disk.isDirectory(directory)) {
            disk.createDirectories(directory);
        }
        return found;
    }
}
