package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.RangeVisitor;

/**
 * The number and size of a stream's messages, and its first and last sequence. The first sequence is that of the oldest message. Without
 * messages it is the last plus one, or 0 if there never was one. Owned by the stream's lane.
 */
public final class MessageTotals {
    private final Segments segments;
    private long messages;
    private long bytes;
    private long first;
    private long last;
    private long lastTime;

    MessageTotals(Segments segments) {
        this.segments = segments;
    }

    public long messages() {
        return messages;
    }

    public long bytes() {
        return bytes;
    }

    public long first() {
        return first;
    }

    public long last() {
        return last;
    }

    public long lastTime() {
        return lastTime;
    }

    /** Counts a new message, which is the last one. */
    void appended(long sequence, long time, int size) {
        first = messages == 0 ? sequence : first;
        messages++;
        bytes += size;
        last = sequence;
        lastTime = time;
    }

    /** Moves the last sequence forward without a message. */
    public void advanceTo(long sequence, long time) {
        last = sequence;
        lastTime = time;
        first = messages == 0 ? last + 1 : first;
    }

    /** Subtracts messages. If the oldest is among them, {@link #findFirstAfter} has to follow; a purge calls that once for many. */
    void removed(long count, long size) {
        messages -= count;
        bytes -= size;
    }

    /** Finds the oldest message after all up to {@code sequence} were removed. */
    void findFirstAfter(long sequence) {
        first = messages == 0 ? last + 1 : segments.nextLive(sequence + 1);
    }

    /** Counts messages that were loaded or repaired. {@link #findFirst} has to follow. */
    void restored(long count, long size) {
        messages += count;
        bytes += size;
    }

    void findFirst() {
        first = messages > 0 ? segments.nextLive(1) : last == 0 ? 0 : last + 1;
    }

    /** Visits up to {@code ranges} ranges of deleted sequences; returns the sequence to continue from, 0 at the end. */
    public long deleted(long from, int ranges, RangeVisitor visitor) {
        long sequence = Math.max(from, first);
        for (int i = 0; i < ranges && messages > 0 && sequence <= last; i++) {
            long live = segments.nextLive(sequence);
            long end = live == 0 ? last + 1 : live;
            if (end > sequence) {
                visitor.range(sequence, end - 1);
            }
            sequence = live == 0 ? end : segments.nextGap(live);
        }
        return messages > 0 && sequence <= last ? sequence : 0;
    }
}
