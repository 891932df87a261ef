package dev.natsbroker.broker.jetstream.store.file;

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
record FoundFiles(List<Path> own, List<Path> messages, List<Path> consumers) {
    static FoundFiles list(Disk disk, StreamFiles files) throws IOException {
        return new FoundFiles(disk.list(files.directory()), disk.list(files.messages()), disk.list(files.consumers()));
    }
}
