package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentScan;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Collects the results of a {@link SegmentScan}. Used by one thread, for one scan. */
final class ContentsCollector implements SegmentScan.Visitor {
    /**
     * An unreadable range, with the sequences that it may have held, {@code to} inclusive; {@code torn} if it is partly erased.
     *
     * @param claimed the sequence in its header if it looks like a single message, otherwise -1; that field may itself be damaged
     */
    record Damage(int offset, int bytes, long from, long to, long claimed, boolean torn) {
        private static final long UNKNOWN = Long.MAX_VALUE;

        /** A copy that extends to the next message, or to the last one that the segment is known to have had. */
        Damage upTo(long sequence) {
            return to == UNKNOWN ? new Damage(offset, bytes, from, sequence, claimed, torn) : this;
        }

        /** Whether it was one message, and the sequence that it claims fits between its neighbors. */
        boolean isOneMessage() {
            return claimed >= from && claimed <= to;
        }
    }

    private final long first;

    private final SegmentIndex index = new SegmentIndex();
    private final SequenceRanges deletes = new SequenceRanges();
    private final List<Damage> damage = new ArrayList<>();
    private long last;
    private long lastTime;
    private long highestNumber;
    private long skippedTo;
    private long skippedTime;

    ContentsCollector(long first) {
        this.first = first;
        this.last = first - 1;
    }

    @Override
    public void message(byte[] bytes, int at, int offset) {
        long sequence = RecordCodec.sequence(bytes, at);
        if (sequence <= last || sequence - first >= SegmentHeader.SPAN_MAX) {
            damage.add(new Damage(offset, RecordCodec.length(bytes, at), 0, -1, -1, false));
            return;
        }
        damage.replaceAll(each -> each.upTo(sequence - 1));
        index.addAbsent((int) (sequence - first));
        index.add(offset, bytes, at);
        last = sequence;
        lastTime = RecordCodec.time(bytes, at);
    }

    @Override
    public void deletes(SequenceRanges ranges, long number) {
        ranges.forEach(deletes::add);
        highestNumber = Math.max(highestNumber, number);
    }

    @Override
    public void skip(long sequence, long time) {
        if (sequence > skippedTo) {
            skippedTo = sequence;
            skippedTime = time;
        }
        if (sequence > last && sequence - last <= SegmentWriter.GAP_MAX) {
            last = sequence;
            lastTime = time;
        }
    }

    /** The last sequence of the stream as far as this segment knows. */
    long streamLast() {
        return Math.max(last, skippedTo);
    }

    /** The timestamp of that sequence. */
    long streamLastTime() {
        return skippedTo >= last ? skippedTime : lastTime;
    }

    @Override
    public void damaged(int offset, int bytes, long sequence) {
        damaged(offset, bytes, sequence, false);
    }

    @Override
    public void torn(int offset, int bytes, long sequence) {
        damaged(offset, bytes, sequence, true);
    }

    private void damaged(int offset, int bytes, long sequence, boolean torn) {
        long claimed = sequence - first < SegmentHeader.SPAN_MAX ? sequence : -1;
        damage.add(new Damage(offset, bytes, last + 1, Damage.UNKNOWN, claimed, torn));
    }

    /**
     * The damaged ranges.
     *
     * @param end the last sequence that the segment is known to have had; less than its first if none is known
     */
    List<Damage> damage(long end) {
        damage.replaceAll(each -> each.upTo(Math.max(end < first ? each.claimed : end, last)));
        return damage;
    }

    /** The highest checkpoint number in a list of deletions. */
    long highestNumber() {
        return highestNumber;
    }

    SegmentContents contents(int generation, int length) {
        SubjectNames names = index.names;
        int[] starts = IntStream.rangeClosed(0, names.size()).map(names::offset).toArray();
        byte[] subjects = Arrays.copyOf(names.bytes(), starts[names.size()]);
        return new SegmentContents(
                first,
                generation,
                length,
                last,
                lastTime,
                deletes,
                index.entries,
                index.offsets,
                index.locals,
                index.sizes,
                subjects,
                starts);
    }
}
