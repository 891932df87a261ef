package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The content of a consumer's file.
 *
 * <pre>
 *   body of a {@link FileFrame}:
 *   id u32 | journal position u64 | name length u32 | meta length u32 | snapshot length u32 | name | meta | snapshot
 * </pre>
 *
 * @param id its id in the journal's entries
 * @param position the journal position that the snapshot covers
 * @param name its name
 * @param meta the bytes of its configuration
 * @param snapshot its state
 */
public record ConsumerFile(int id, long position, String name, byte[] meta, byte[] snapshot) implements StateFile {
    private static final int FIXED = 24;

    @Override
    public Path path(StreamFiles files) {
        return files.consumer(name);
    }

    @Override
    public byte[] encode(long asset) {
        byte[] bytes = FileFrame.allocate(FileFrame.CONSUMER, asset, length());
        put(new FileFrame(FileFrame.CONSUMER, asset, bytes).body());
        return FileFrame.seal(bytes);
    }

    int length() {
        return FIXED + name.getBytes(StandardCharsets.UTF_8).length + meta.length + snapshot.length;
    }

    void put(ByteBuffer body) {
        byte[] nameBytes = name.getBytes(StandardCharsets.UTF_8);
        body.putInt(id).putLong(position);
        body.putInt(nameBytes.length).putInt(meta.length).putInt(snapshot.length);
        body.put(nameBytes).put(meta).put(snapshot);
    }

    public static ConsumerFile read(Disk disk, Path path, long asset) throws IOException {
        FileFrame frame = FileFrame.read(disk, path, FileFrame.CONSUMER);
        if (frame.asset() != asset) {
            throw new DamagedFileException(path + " belongs to another stream");
        }
        ByteBuffer body = frame.body();
        ConsumerFile file = take(body, path);
        if (body.hasRemaining()) {
            throw new DamagedFileException(path + " contradicts itself");
        }
        return file;
    }

    static ConsumerFile take(ByteBuffer body, Path path) throws DamagedFileException {
        if (body.remaining() < FIXED) {
            throw new DamagedFileException(path + " contradicts itself");
        }
        int id = body.getInt();
        long position = body.getLong();
        int name = body.getInt();
        int meta = body.getInt();
        int snapshot = body.getInt();
        if (name < 0 || meta < 0 || snapshot < 0 || (long) name + meta + snapshot > body.remaining()) {
            throw new DamagedFileException(path + " contradicts itself");
        }
        String text = new String(take(body, name), StandardCharsets.UTF_8);
        return new ConsumerFile(id, position, text, take(body, meta), take(body, snapshot));
    }

    private static byte[] take(ByteBuffer body, int length) {
        byte[] bytes = new byte[length];
        body.get(bytes);
        return bytes;
    }
}
