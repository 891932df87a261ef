package dev.natsbroker.broker.budget;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.ForwardingDisk;
import dev.natsbroker.broker.disk.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** Real files whose writes and syncs are counted. It only pretends to sync and to bypass the cache, so that every machine gives the same counts. */
final class CountingDisk extends ForwardingDisk {
    private static final long USABLE_BYTES = 100L << 30;
    private static final int PAGE_BYTES = 4096;

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong syncs = new AtomicLong();

    CountingDisk() {
        super(Disk.system());
    }

    /** Without the pages of zeros that prepare a log's files: how many there are depends on timing, and on whether a file is reused. */
    long bytesWritten() {
        return bytes.get();
    }

    long syncs() {
        return syncs.get();
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        return new CountedFile(disk.open(path));
    }

    @Override
    public DiskFile openUncached(Path path, int pageBytes) throws IOException {
        return openExisting(path);
    }

    @Override
    public DiskFile openExisting(Path path) throws IOException {
        return new CountedFile(disk.openExisting(path));
    }

    @Override
    public String bootId() {
        return "";
    }

    @Override
    public void deleteInSteps(Path path) throws IOException {
        delete(path);
    }

    @Override
    public void syncDirectory(Path directory) {
        syncs.incrementAndGet();
    }

    @Override
    public long usableBytes(Path path) {
        return USABLE_BYTES;
    }

    private final class CountedFile extends ForwardingFile {
        CountedFile(DiskFile file) {
            super(file);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            bytes.addAndGet(upToLastPageWithData(source));
            file.write(source, position);
        }

        private static int upToLastPageWithData(ByteBuffer source) {
            int length = source.remaining();
            while (length > 0 && source.get(source.position() + length - 1) == 0) {
                length--;
            }
            return Math.min(source.remaining(), (length + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES);
        }

        @Override
        public void force() {
            syncs.incrementAndGet();
        }
    }
}
