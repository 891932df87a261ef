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
 *
 * <p>That holds for large commits. Of small ones a checkpoint delays one in a thousand, whereas the steps would delay several in a hundred.
 */
final class Writeback {
    /** Each step costs a sync. With a larger one, the commit that waits behind it raises the 99th percentile. */
    private static final int STEP_BYTES = 1 << 20;

    /** Load that lasts for this much of the log meets every checkpoint. */
    private static final long BURST_BYTES_MAX = 64 << 20;

    private static final long IDLE = -1;

    private final StoreContext context;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private long waitingBytes;

    /** The position of the log at which the stream became busy. */
    private long busySince = IDLE;

    Writeback(StoreContext context) {
        this.context = context;
    }

    /** Counts bytes that were written to the page cache. Those of a queue that is being emptied may never have to reach the disk. */
    void written(Segment segment, SegmentFile file, int bytes) {
        waitingBytes += segment.isMostlyDead() || context.log().hasSmallCommits() || isReplicatedBurst() ? 0 : bytes;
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

    /** Every replica pays for the steps, which slow a burst by more than the checkpoint that it may meet. */
    private boolean isReplicatedBurst() {
        if (!context.hasReplicas()) {
            return false; // nor has a journal a position while it is recovered
        }
        long position = context.log().position();
        if (busySince == IDLE) {
            busySince = position;
        }
        return position - busySince < BURST_BYTES_MAX;
    }

    /** The stream was not used for some seconds. */
    void idle() {
        busySince = IDLE;
        waitingBytes = 0;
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
