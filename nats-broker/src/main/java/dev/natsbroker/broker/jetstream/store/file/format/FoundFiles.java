package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * What lay in the directories of a stream when it was opened. Each is listed once, because a start opens thousands of streams.
 *
 * @param own in the stream's directory
 * @param messages in that of its messages
 * @param consumers in that of its consumers
 */
public record FoundFiles(List<Path> own, List<Path> messages, List<Path> consumers) {
    /** Also makes the directories that are missing: copies of a store often lack the empty ones. */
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
