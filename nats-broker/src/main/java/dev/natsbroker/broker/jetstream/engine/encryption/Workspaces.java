package dev.natsbroker.broker.jetstream.engine.encryption;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Lends a cipher and a buffer for one read or write, so that their number follows the concurrency and not the open files. Thread-safe. */
final class Workspaces {
    /** The alignment of the buffers, for direct I/O. */
    static final int PAGE_BYTES = 4096;

    private final DataKey key;
    private final Deque<Workspace> idle = new ConcurrentLinkedDeque<>();

    Workspaces(DataKey key) {
        this.key = key;
    }

    Workspace take() {
        Workspace workspace = idle.pollFirst();
        return workspace == null ? new Workspace() : workspace;
    }

    /** Owned by the thread that took it, until it is closed. */
    final class Workspace implements AutoCloseable {
        final SectorCipher cipher = new SectorCipher(key);
        private ByteBuffer buffer = ByteBuffer.allocate(0);

        /** An empty buffer whose limit is this many sectors. */
        ByteBuffer buffer(int sectors) {
            int bytes = sectors * SectorCipher.SECTOR_BYTES;
            if (bytes > buffer.capacity()) {
                buffer = ByteBuffer.allocateDirect(bytes + bytes / 2 + 2 * PAGE_BYTES)
                        .alignedSlice(PAGE_BYTES);
            }
            return buffer.clear().limit(bytes);
        }

        @Override
        public void close() {
            idle.addFirst(this);
        }
    }
}
