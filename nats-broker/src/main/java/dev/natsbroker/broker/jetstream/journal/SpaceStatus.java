package dev.natsbroker.broker.jetstream.journal;

/** Whether the disk is full, and which component detected it. {@link FullDisk} acts on it. Owned by the lane. */
final class SpaceStatus {
    private final SpaceReserve reserve;
    private final Preallocation preallocation;
    private final LogListener listener;
    private boolean isJournalFull;
    private boolean areStoresFull;
    private boolean reportedFull;

    SpaceStatus(SpaceReserve reserve, Preallocation preallocation, LogListener listener) {
        this.reserve = reserve;
        this.preallocation = preallocation;
        this.listener = listener;
    }

    boolean isFull() {
        return isJournalFull || areStoresFull || preallocation.isRejected() || reserve.isMissing();
    }

    /** Whether the journal has no space for the pending entries. */
    boolean isJournalFull() {
        return isJournalFull;
    }

    void journalLacksSpace() {
        isJournalFull = true;
        preallocation.pause();
        report();
    }

    void journalHasSpace() {
        isJournalFull = false;
    }

    void storesLackSpace() {
        areStoresFull = true;
        report();
    }

    void storesHaveSpace() {
        areStoresFull = false;
    }

    /** The reserve is back: preallocation resumes. */
    void reserveRestored() {
        preallocation.resume();
        report();
    }

    /** Tells the listener if the disk has become full, or has space again. */
    void report() {
        if (reportedFull != isFull()) {
            reportedFull = !reportedFull;
            listener.full(reportedFull);
        }
    }
}
