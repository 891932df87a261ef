package dev.natsbroker.broker.jetstream.store.file.segment;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * What the streams of a lane hold in memory and not in their files yet. It is bounded, so that there is space for all of it when the disk is
 * full and the store's reserve was given up: the streams that began to gather first write theirs first. Owned by the lane.
 */
public final class UnwrittenTails {
    private final long bytesMax;
    private final ArrayDeque<SegmentWriter> gathering = new ArrayDeque<>();
    private final BooleanSupplier isLogAwaited;
    private final ArrayDeque<SegmentWriter> postponed = new ArrayDeque<>();
    private long bytes;

    /** At most about {@code bytesMax} in memory. While {@code isLogAwaited}, a full tail waits for {@link #writePostponed}: the log goes first. */
    public UnwrittenTails(long bytesMax, BooleanSupplier isLogAwaited) {
        this.bytesMax = bytesMax;
        this.isLogAwaited = isLogAwaited;
    }

    /** Full tails never wait. */
    public static UnwrittenTails writtenAtOnce(long bytesMax) {
        return new UnwrittenTails(bytesMax, () -> false);
    }

    boolean isLogAwaited() {
        return isLogAwaited.getAsBoolean();
    }

    /** {@code writer} has a full tail, and goes on filling it. */
    void postpones(SegmentWriter writer) {
        postponed.add(writer);
    }

    /** Writes the full tails that have waited. Called between two changes. */
    public void writePostponed() {
        while (!postponed.isEmpty()) {
            postponed.remove().writePostponed();
        }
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
