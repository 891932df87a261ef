package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Consumers with neighboring ids in one file, so that a checkpoint of many consumers needs few syncs. The body of its {@link FileFrame} is
 * the bodies of their {@link ConsumerFile}s, one after the other.
 *
 * @param number the ids divided by {@link #IDS}
 * @param consumers the consumers
 */
public record ConsumerPack(int number, List<ConsumerFile> consumers) implements StateFile {
    /** The number of ids that share a pack. */
    public static final int IDS = 128;

    /** The number of the pack for an id; 0 for the first consumers, which are never packed. */
    public static int numberOf(int id) {
        return id / IDS;
    }

    @Override
    public Path path(StreamFiles files) {
        return files.pack(number);
    }

    @Override
    public byte[] encode(long asset) {
        int length = consumers.stream().mapToInt(ConsumerFile::length).reduce(0, Math::addExact);
        byte[] bytes = FileFrame.allocate(FileFrame.CONSUMER_PACK, asset, length);
        ByteBuffer body = new FileFrame(FileFrame.CONSUMER_PACK, asset, bytes).body();
        consumers.forEach(consumer -> consumer.put(body));
        return FileFrame.seal(bytes);
    }

    /** Reads the consumers of a pack. */
    public static List<ConsumerFile> read(Disk disk, Path path, long asset) throws IOException {
        FileFrame frame = FileFrame.read(disk, path, FileFrame.CONSUMER_PACK);
        if (frame.asset() != asset) {
            throw new DamagedFileException(path + " belongs to another stream");
        }
        List<ConsumerFile> consumers = new ArrayList<>();
        for (ByteBuffer body = frame.body(); body.hasRemaining(); ) {
            consumers.add(ConsumerFile.take(body, path));
        }
        return consumers;
    }
}
