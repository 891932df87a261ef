package dev.natsbroker.broker.jetstream.journal;

import java.util.List;
import java.util.function.ToLongFunction;

/** Turns the files that a checkpoint has released into spares, and deletes their blob files, in the background. Owned by the lane. */
final class FileRecycler {
    private final JournalSetup setup;
    private final JournalStatus status;
    private final JournalFiles files;
    private final SpaceStatus space;
    private final Runnable onRecycled;
    private int running;

    FileRecycler(JournalSetup setup, JournalStatus status, JournalFiles files, SpaceStatus space, Runnable onRecycled) {
        this.setup = setup;
        this.status = status;
        this.files = files;
        this.space = space;
        this.onRecycled = onRecycled;
    }

    boolean isRunning() {
        return running > 0;
    }

    /** Takes over files that the lane has released. */
    void recycle(List<JournalFile> released) {
        if (!released.isEmpty()) {
            boolean full = space.isFull();
            JournalBudget.Share share = setup.share();
            retire(
                    released,
                    files.sparesWanted(full),
                    file -> full ? share.zerosAhead(0) : share.spareBytes(file.offset()));
        }
        if (!files.blobs().isEmpty()) {
            releaseBlobs(files.releasedTo());
        }
    }

    private void releaseBlobs(long position) {
        running++;
        setup.sync().executeAside(() -> {
            try {
                files.blobs().release(position);
                setup.lane().execute(() -> recycled(List.of()));
            } catch (Throwable e) {
                status.failFromSync("recycling of files", e);
            }
        });
    }

    /** Deletes spares because there is no space. */
    void dropSurplus() {
        delete(files.takeSurplusSpares());
    }

    /** Deletes the spares that may hold erased messages. */
    void dropErased() {
        delete(files.takeSpares(files::isErased));
    }

    /** Deletes the spares that are left from a time when the journal was busier. */
    void dropLarge() {
        delete(files.takeSpares(spare -> !setup.share().isSmall(spare.spaceBytes() / 2)));
    }

    private void delete(List<JournalFile> spares) {
        if (!spares.isEmpty()) {
            retire(spares, 0, any -> 0);
        }
    }

    private void retire(List<JournalFile> released, int wanted, ToLongFunction<JournalFile> most) {
        running++;
        setup.sync().executeLater(() -> {
            try {
                List<JournalFile> kept = files.retire(released, wanted, most);
                setup.lane().execute(() -> recycled(kept));
            } catch (Throwable e) {
                status.failFromSync("recycling of files", e);
            }
        });
    }

    private void recycled(List<JournalFile> kept) {
        running--;
        kept.forEach(JournalFile::retired); // after the zeros that were planned before
        files.addSpares(kept);
        dropErased();
        onRecycled.run();
    }
}
