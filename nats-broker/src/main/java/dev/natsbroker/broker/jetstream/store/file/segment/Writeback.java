package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.LostWritesException;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Has a busy stream's segments written to the disk a little at a time. A device serves its requests in turn, so the log's syncs, and with them all
 * publishers, would otherwise wait at each checkpoint until it has written everything since the last one. Owned by the stream's lane.
 */
final class Writeback {
    /** Each step costs a sync. With a larger one, the commit that waits behind it raises the 99th percentile. */
    private static final int STEP_BYTES = 1 << 20;

    private final StoreContext context;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private long waitingBytes;

    Writeback(StoreContext context) {
        this.context = context;
    }

    /** Counts bytes that were written to the page cache. Those of a queue that is being emptied may never have to reach the disk. */
    void written(Segment segment, SegmentFile file, int bytes) {
        waitingBytes += segment.isMostlyDead() ? 0 : bytes;
        if (waitingBytes >= STEP_BYTES && isRunning.compareAndSet(false, true)) {
            waitingBytes = 0;
            Path own = context.files().segment(segment.first, segment.generation);
            Path path = file.hasExtents() ? StreamFiles.inlineOf(own) : own;
            try {
                context.background().execute(() -> force(path));
            } catch (RejectedExecutionException e) {
                // the server is stopping, and its last checkpoint syncs the rest
            }
        }
    }

    private void force(Path path) {
        try (DiskFile file = context.disk().openExisting(path)) {
            file.force();
        } catch (LostWritesException e) {
            context.health().fail(e); // the checkpoint's own sync might not report it again
        } catch (IOException e) {
            // the file is gone or cannot be opened, and the checkpoint syncs what is needed
        } finally {
            isRunning.set(false);
        }
    }
}
