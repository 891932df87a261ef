package dev.natsbroker.broker.jetstream.store.file.segment;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * Tracks the data that the streams of a lane have buffered but not yet written to their files. The total is bounded, so that all of it fits
 * when the disk is full and the store's reserve was released. The streams that started buffering first are flushed first. Owned by the lane.
 */
public final class UnwrittenTails {
    private final long bytesMax;
    private final ArrayDeque<SegmentWriter> gathering = new ArrayDeque<>();
    private final BooleanSupplier isLogAwaited;
    private final ArrayDeque<SegmentWriter> postponed = new ArrayDeque<>();
    private long bytes;

    /** Allows about {@code bytesMax} in memory. While {@code isLogAwaited}, a full tail waits for {@link #writePostponed}: the log has priority. */
    public UnwrittenTails(long bytesMax, BooleanSupplier isLogAwaited) {
        this.bytesMax = bytesMax;
        this.isLogAwaited = isLogAwaited;
    }

    /** Creates an instance that writes full tails immediately. */
    public static UnwrittenTails writtenAtOnce(long bytesMax) {
        return new UnwrittenTails(bytesMax, () -> false);
    }

    boolean isLogAwaited() {
        return isLogAwaited.getAsBoolean();
    }

    /** Records that {@code writer} has a full tail, and keeps filling it. */
    void postpones(SegmentWriter writer) {
        postponed.add(writer);
    }

    /** Writes the full tails that have waited. Called between two changes. */
    public void writePostponed() {
        while (!postponed.isEmpty()) {
            postponed.remove().writePostponed();
        }
    }

    /** Records that {@code writer} has started buffering. */
    void begins(SegmentWriter writer) {
        gathering.add(writer);
    }

    /** Forgets the writer of a deleted stream, which would otherwise stay queued until the lane reaches its limit. */
    void ends(SegmentWriter writer) {
        gathering.remove(writer);
    }

    /** Adjusts the total by {@code more}, which may be negative. */
    void changed(int more) {
        bytes += more;
    }

    /** Flushes the oldest tails until the total is within the limit. Called between two changes. */
    void bound() {
        for (int turns = gathering.size();
                bytes > bytesMax && turns > 0;
                turns--) { // a writer that finds no space stays queued
            gathering.remove().writeShared();
        }
    }
}
