package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.DiskFullException;
import java.nio.ByteBuffer;

/**
 * Keeps preallocated space, written with zeros, after the blocks of a new file: an fsync is faster if the file system has no metadata to
 * write. Owned by the lane.
 */
final class Preallocation {
    private final JournalSetup setup;
    private final JournalStatus status;
    private final JournalFiles files;
    private final Runnable onRejected;
    private final ByteBuffer zeros;
    private boolean refused;

    /** @param onRejected runs when a chunk has found no space */
    Preallocation(JournalSetup setup, JournalStatus status, JournalFiles files, Runnable onRejected) {
        this.setup = setup;
        this.status = status;
        this.files = files;
        this.onRejected = onRejected;
        zeros = setup.share().buffers().zeros();
    }

    /** Whether the last chunk found no space, or there is none for it. */
    boolean isRejected() {
        return refused;
    }

    /** Suspends preallocation, because any free space is needed for data. */
    void pause() {
        refused = true;
    }

    /** Resumes preallocation once there is space again. */
    void resume() {
        refused = false;
        JournalFile current = files.current();
        if (current != null) {
            keep(current);
        }
    }

    /** Schedules the next chunk of {@code file} if little preallocated space is left. */
    void keep(JournalFile file) {
        long ahead = setup.share().zerosAhead(file.offset());
        if (!refused && file.planZeros(ahead / JournalBudget.CHUNKS, ahead)) {
            setup.sync().executeLater(() -> write(file));
        }
    }

    private void write(JournalFile file) {
        if (setup.reserve().isMissing()) { // its space is for checkpoints, also if another lane has released it
            setup.lane().execute(() -> rejected(file));
            return;
        }
        try {
            file.writeZeros(zeros);
            setup.lane().execute(() -> written(file));
        } catch (DiskFullException e) {
            setup.reserve().refused(e);
            setup.lane().execute(() -> rejected(file));
        } catch (Throwable e) {
            status.failFromSync("write", e);
        }
    }

    private void rejected(JournalFile file) {
        file.zerosDone(false);
        refused = true;
        onRejected.run();
    }

    private void written(JournalFile file) {
        file.zerosDone(true);
        if (file == files.current() && status.isActive()) {
            keep(file);
        }
    }
}
