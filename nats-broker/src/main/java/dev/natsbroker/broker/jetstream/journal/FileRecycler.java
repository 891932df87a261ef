package dev.natsbroker.broker.jetstream.journal;

import java.util.List;

/** Makes spares of files that are not needed after a checkpoint, in the background. Owned by the lane. */
final class FileRecycler {
    private final JournalCore journal;
    private final JournalFiles files;
    private int running;

    FileRecycler(JournalCore journal, JournalFiles files) {
        this.journal = journal;
        this.files = files;
    }

    boolean isRunning() {
        return running > 0;
    }

    /** Takes over files that the lane has released. */
    void recycle(List<JournalFile> released) {
        if (released.isEmpty()) {
            return;
        }
        boolean full = journal.isFull();
        retire(released, files.sparesWanted(full), full ? Preallocation.ahead(journal.options()) : Long.MAX_VALUE);
    }

    /** Deletes spares because there is no space. */
    void dropSurplus() {
        List<JournalFile> surplus = files.takeSurplusSpares();
        if (!surplus.isEmpty()) {
            retire(surplus, 0, 0);
        }
    }

    private void retire(List<JournalFile> released, int wanted, long most) {
        running++;
        journal.sync().executeLater(() -> {
            try {
                List<JournalFile> kept = files.retire(released, wanted, most);
                journal.lane().execute(() -> recycled(kept));
            } catch (Throwable e) {
                journal.failFromSync("recycling of files", e);
            }
        });
    }

    private void recycled(List<JournalFile> kept) {
        running--;
        kept.forEach(JournalFile::retired); // after the zeros that were planned before
        files.addSpares(kept);
        journal.stepEnded();
    }
}
