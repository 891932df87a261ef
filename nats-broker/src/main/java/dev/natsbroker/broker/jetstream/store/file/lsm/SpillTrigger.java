package dev.natsbroker.broker.jetstream.store.file.lsm;

/**
 * Decides when a table in memory moves to disk. That is announced when the table exceeds its share of the budget, and due when it has grown by
 * another sixteenth, so that the lane can leave its event loop in between. Owned by the stream's lane.
 */
public final class SpillTrigger {

    private final IndexMemory.Share share;
    private final Runnable announce;

    /** The size at the announcement; 0 while the table is within its share. */
    private long announcedBytes;

    SpillTrigger(IndexMemory.Share share, Runnable announce) {
        this.share = share;
        this.announce = announce;
    }

    /** Records the table's size, and returns whether it has to be spilled now. */
    public boolean isDue(long bytes) {
        if (share.allows(bytes)) {
            announcedBytes = 0;
        } else if (announcedBytes == 0) {
            announcedBytes = bytes;
            announce.run();
        }
        return announcedBytes > 0 && bytes > announcedBytes + announcedBytes / 16;
    }

    /** Records the size of a table that may have shrunk. */
    public void measure(long bytes) {
        share.allows(bytes);
    }

    /** Records that the entries are on disk. */
    public void spilled() {
        announce.run();
        release();
    }

    /** Records that the table is gone. */
    public void release() {
        share.release();
        announcedBytes = 0;
    }
}
