package dev.natsbroker.broker.jetstream.store.file;

import java.util.ArrayDeque;

/**
 * What the streams of a lane hold in memory and not in their files yet. It is bounded, so that there is space for all of it when the disk is
 * full and the store's reserve was given up: the streams that began to gather first write theirs first. Owned by the lane.
 */
public final class UnwrittenTails {
    private final long bytesMax;
    private final ArrayDeque<SegmentWriter> gathering = new ArrayDeque<>();
    private long bytes;

    /** At most about {@code bytesMax} in memory. */
    public UnwrittenTails(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** {@code writer} begins to gather. */
    void begins(SegmentWriter writer) {
        gathering.add(writer);
    }

    /** There is {@code more} in memory, or less. */
    void changed(int more) {
        bytes += more;
    }

    /** Has the oldest written until there is no more than allowed. Called between two changes. */
    void bound() {
        for (int turns = gathering.size();
                bytes > bytesMax && turns > 0;
                turns--) { // who finds no space goes on waiting
            gathering.remove().writeShared();
        }
    }
}
