package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentScan;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a segment without its deleted messages, as its next generation. The old file stays until a checkpoint references the new one.
 * Captured on the stream's lane, and run on the sync thread once the deletions are durable.
 *
 * <p>A list of deletions is retained as long as a segment that it refers to may still hold the messages: until that segment is removed, or is
 * compacted after the list was written.
 */
final class Compaction {
    final Segment segment;
    private final StoreContext context;
    private final Deletions deleted;
    private final int generation;
    private final int written;
    private final long number;
    /** The first sequence of each older segment, and the number of the checkpoint at which it was rewritten. */
    private final NavigableMap<Long, Long> older;

    /** The new segment's contents, or null if nothing was rewritten. */
    @Nullable
    SegmentContents result;
    /** Whether nothing at all was left. */
    boolean nothingLeft;
    /** The failure, or null. */
    @Nullable
    String problem;
    /** Messages that turned out to be damaged. */
    final List<Long> damaged = new ArrayList<>();
    /** Whether any damage was found. The segment is then not rewritten, so that no unread data is discarded. */
    boolean isDamaged;

    Compaction(StoreContext context, Segment segment, long number, NavigableMap<Long, Long> older) {
        this.context = context;
        this.segment = segment;
        this.deleted = segment.deleted.copy();
        this.generation = segment.generation + 1;
        this.written = segment.written;
        this.number = number;
        this.older = older;
    }

    /** The checkpoint whose deleted messages the new generation omits. */
    long number() {
        return number;
    }

    /** Whether a sealed segment is worth compacting. */
    static boolean isWorthwhile(Segment segment) {
        if (!segment.sealed || segment.damaged || segment.written != segment.length) {
            return false;
        }
        return segment.messages * 2 < segment.stored || segment.isMostlyDead();
    }

    /** Writes the new generation's files. A failure is only recorded: the old generation remains usable. */
    void run() {
        try {
            rewrite(context.disk());
        } catch (DiskFullException | OutOfMemoryError e) {
            result = null; // another checkpoint will retry
            nothingLeft = false;
        } catch (IOException e) {
            result = null;
            problem = "Could not rewrite " + context.files().segment(segment.first, segment.generation) + ": " + e;
        }
    }

    private void rewrite(Disk disk) throws IOException {
        SegmentScan scan = read(disk);
        if (scan == null) {
            return;
        }
        Writer writer = new Writer(new byte[scan.length() + SegmentHeader.SIZE]);
        scan.forEach(writer, true);
        if (writer.sawDamage || scan.length() < written) {
            isDamaged = true;
            return;
        }
        nothingLeft = writer.length == SegmentHeader.SIZE;
        if (!nothingLeft) {
            SegmentContents contents = writer.contents();
            byte[] file = java.util.Arrays.copyOf(writer.output, writer.length);
            writeFiles(disk, file, IndexFile.encode(context.asset(), contents));
            result = contents;
        }
    }

    /** Null if the disk fails the read: another checkpoint tries again. */
    private @Nullable SegmentScan read(Disk disk) throws IOException {
        Path path = context.files().segment(segment.first, generation - 1);
        try {
            return SegmentScan.read(disk, path, written);
        } catch (IOException e) {
            if (context.isDamage(e)) {
                throw e;
            }
            context.readErrors().note(path, e);
            return null;
        }
    }

    /** Leaves no file after a failure, because no erasure would find it. */
    private void writeFiles(Disk disk, byte[] file, byte[] index) throws IOException {
        Path path = context.files().segment(segment.first, generation);
        Path indexPath = context.files().index(segment.first, generation);
        try {
            FileFrame.replace(disk, path, file);
            FileFrame.replace(disk, indexPath, index);
            disk.syncDirectory(context.files().messages());
        } catch (IOException e) {
            disk.delete(path);
            disk.delete(indexPath);
            throw e;
        }
    }

    private final class Writer implements SegmentScan.Visitor {
        final byte[] output;
        int length = SegmentHeader.SIZE;
        boolean sawDamage;
        private long lastIntact;
        private final RecordCodec codec = new RecordCodec();

        Writer(byte[] output) {
            this.output = output;
            new SegmentHeader(context.asset(), segment.first, generation, number).put(output, 0);
        }

        @Override
        public void message(byte[] bytes, int at, int offset) {
            lastIntact = RecordCodec.sequence(bytes, at);
            // If a damaged record claims this sequence or a later one, its sequence field is itself damaged.
            damaged.removeIf(claimed -> claimed >= lastIntact);
            long entry = lastIntact - segment.first;
            if (entry >= 0 && entry < SegmentHeader.SPAN_MAX && !deleted.isSet((int) entry)) {
                int size = RecordCodec.length(bytes, at);
                System.arraycopy(bytes, at, output, length, size);
                length += size;
            }
        }

        @Override
        public void deletes(SequenceRanges ranges, long listNumber) {
            SequenceRanges needed = new SequenceRanges();
            ranges.forEach((from, to) -> addNeeded(from, to, listNumber, needed));
            if (!needed.isEmpty()) {
                needed.normalize();
                byte[] body = new byte[RecordCodec.HEADER + needed.encodedMax()];
                int end = needed.encode(body, RecordCodec.HEADER);
                int size = codec.encodePlain(
                        body, 0, RecordCodec.DELETES, segment.last, listNumber, end - RecordCodec.HEADER);
                System.arraycopy(body, 0, output, length, size);
                length += size;
            }
        }

        private void addNeeded(long from, long to, long listNumber, SequenceRanges needed) {
            Long first = older.floorKey(from);
            NavigableMap<Long, Long> targets = first == null ? older : older.tailMap(first, true);
            for (Map.Entry<Long, Long> target : targets.entrySet()) {
                if (target.getKey() > to) {
                    return;
                }
                Long next = older.higherKey(target.getKey());
                long start = Math.max(from, target.getKey());
                long stop = Math.min(to, (next == null ? segment.first : next) - 1);
                if (start <= stop && target.getValue() < listNumber) {
                    needed.add(start, stop);
                }
            }
        }

        @Override
        public void skip(long sequence, long time) {
            // the next segment's first sequence, or the checkpoint, records it
        }

        @Override
        public void damaged(int offset, int bytes, long sequence) {
            sawDamage = true;
            if (sequence > lastIntact) {
                damaged.add(sequence);
            }
        }

        SegmentContents contents() {
            ContentsCollector collector = new ContentsCollector(segment.first);
            SegmentScan.of(output, length).forEach(collector, true);
            return collector.contents(generation, length).endingAt(segment.last, segment.lastTime);
        }
    }
}
