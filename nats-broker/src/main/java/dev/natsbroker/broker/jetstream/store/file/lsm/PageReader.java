package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads pages of one run into a reused buffer, and verifies them. Used by one thread. */
final class PageReader {

    private final RunFiles files;
    private final long id;
    private final DiskFile file;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    PageReader(RunFiles files, long id, DiskFile file) {
        this.files = files;
        this.id = id;
        this.file = file;
    }

    /** The array that begins with the page; valid until the next read. */
    byte[] read(long offset, int length) throws IOException {
        int size = length + Integer.BYTES;
        if (buffer.capacity() < size) {
            buffer = ByteBuffer.allocate(size + size / 4);
        }
        if (file.read(buffer.clear().limit(size), offset) < size
                || Bytes.getInt(buffer.array(), length)
                        != files.checksum(id, offset, buffer.position(0).limit(length))) {
            throw new DamagedFileException("The page at " + offset + " of " + files.run(id) + " is damaged");
        }
        return buffer.array();
    }
}
