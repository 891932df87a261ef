package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.store.file.format.BlockEncoder;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentScan;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.lsm.IndexMemory;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a segment without its deleted messages, as its next generation. The old file stays until a checkpoint references the new one.
 * Captured on the stream's lane, and run on the sync thread once the deletions are durable.
 *
 * <p>Several adjacent segments become the next generation of the first. The new file is compressed if the stream asks for that, which may be the
 * only reason for the compaction.
 *
 * <p>A list of deletions is retained as long as a segment that it refers to may still hold the messages: until that segment is removed, or is
 * compacted after the list was written.
 */
final class Compaction {
    /** An older segment: its last sequence, and the number of the checkpoint at which it was rewritten. */
    record Older(long last, long compactedAt) {}

    private record Input(Segment segment, Path path, int written, Deletions deleted) {}

    /** The memory for each sequence while the new index grows. */
    private static final int ENTRY_BYTES = 48;

    static final int UNCOMPRESSED = 0;

    final List<Segment> segments;

    private final StoreContext context;
    private final IndexMemory memory;
    private final List<Input> inputs;
    private final long first;
    private final long last;
    private final long lastTime;
    private final int generation;
    private final int outputBytes;
    private final long number;
    private final int blockBytes;

    /** By their first sequences. */
    private final NavigableMap<Long, Older> older;

    /** The segment that was read last, which a failure or damage is about. */
    Segment segment;

    IndexLayout layout = IndexLayout.UNKNOWN;

    /** The new segment's contents, or null if nothing was rewritten. */
    @Nullable
    SegmentContents result;
    /** Whether nothing at all was left. */
    boolean nothingLeft;
    /** The failure, or null. */
    @Nullable
    String problem;
    /** Whether all was read, so that a failure says nothing against the old files. */
    boolean isRead;
    /** Whether the disk has failed a read. */
    boolean isUnreadable;

    /** Messages that turned out to be damaged. */
    final List<Long> damaged = new ArrayList<>();
    /** Whether any damage was found. The segment is then not rewritten, so that no unread data is discarded. */
    boolean isDamaged;

    /** @param blockBytes the size of the new file's blocks, or {@link #UNCOMPRESSED} */
    Compaction(
            StoreContext context,
            IndexMemory memory,
            List<Segment> segments,
            long number,
            NavigableMap<Long, Older> older,
            int blockBytes) {
        this.context = context;
        this.memory = memory;
        this.segments = segments;
        this.segment = segments.get(0);
        this.inputs = segments.stream()
                .map(each -> new Input(
                        each, context.files().segment(each.first, each.generation), each.written, each.deleted.copy()))
                .toList();
        this.first = segment.first;
        this.last = segments.get(segments.size() - 1).last;
        this.lastTime = segments.stream()
                .mapToLong(each -> each.lastTime)
                .reduce(0, (before, time) -> time == 0 ? before : time);
        this.generation = segment.generation + 1;
        this.outputBytes =
                Math.toIntExact(segments.stream().mapToLong(Segment::liveLength).sum());
        this.number = number;
        this.older = older;
        this.blockBytes = blockBytes;
    }

    /** The checkpoint whose deleted messages the new generation omits. */
    long number() {
        return number;
    }

    boolean compresses() {
        return blockBytes != UNCOMPRESSED;
    }

    boolean hasSucceeded() {
        return nothingLeft || result != null;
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
            long longest = inputs.stream().mapToLong(Input::written).max().orElse(0);
            memory.whileHolding(
                    longest + 2L * outputBytes + ENTRY_BYTES * (last - first + 1), () -> rewrite(context.disk()));
        } catch (DiskFullException | OutOfMemoryError e) {
            context.log().caught(e);
            result = null; // another checkpoint will retry
            nothingLeft = false;
        } catch (IOException e) {
            result = null;
            problem = "Could not rewrite " + context.files().segment(segment.first, segment.generation) + ": " + e;
        }
    }

    private void rewrite(Disk disk) throws IOException {
        Writer writer = new Writer();
        for (Input input : inputs) {
            segment = input.segment;
            SegmentScan scan = read(disk, input.path, input.written);
            if (scan == null) {
                return;
            }
            if (!writer.copy(input, scan)) {
                isDamaged = true;
                return;
            }
        }
        isRead = true;
        writer.addLists();
        nothingLeft = writer.length == SegmentHeader.SIZE;
        if (!nothingLeft) {
            SegmentContents contents = writer.contents();
            byte[] file = compresses()
                    ? new BlockEncoder().fileOf(writer.output, writer.length, blockBytes)
                    : Arrays.copyOf(writer.output, writer.length);
            byte[] index = IndexFile.encode(context.asset(), contents);
            writeFiles(disk, file, index);
            layout = IndexLayout.of(index);
            result = contents;
        }
    }

    /** Null if the disk fails the read: another checkpoint tries again. */
    private @Nullable SegmentScan read(Disk disk, Path path, int written) throws IOException {
        try {
            return SegmentScan.read(disk, path, written);
        } catch (IOException e) {
            if (context.isDamage(e)) {
                throw e;
            }
            context.readErrors().note(path, e);
            isUnreadable = true;
            return null;
        }
    }

    /** Leaves no file after a failure, because no erasure would find it. */
    private void writeFiles(Disk disk, byte[] file, byte[] index) throws IOException {
        Path path = context.files().segment(first, generation);
        Path indexPath = context.files().index(first, generation);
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
        byte[] output = {};
        int length = SegmentHeader.SIZE;
        boolean sawDamage;
        private long lastIntact;
        private final RecordCodec codec = new RecordCodec();

        private Deletions deleted = new Deletions();

        /** The deletions that are still needed, by the numbers of their lists. */
        private final Map<Long, SequenceRanges> lists = new TreeMap<>();

        /** Returns whether the segment was intact. */
        boolean copy(Input input, SegmentScan scan) {
            if (output.length == 0) {
                begin(scan);
            }
            deleted = input.deleted;
            scan.forEach(this, true);
            return !sawDamage && scan.length() >= input.written;
        }

        /** A single segment that is compressed needs no second buffer: each record stays, or moves to where the scan has been. */
        private void begin(SegmentScan scan) {
            boolean isInPlace = compresses() && inputs.size() == 1 && scan.length() >= SegmentHeader.SIZE;
            output = isInPlace ? scan.bytes() : new byte[outputBytes];
            new SegmentHeader(context.asset(), first, generation, number).put(output, 0);
        }

        private void add(byte[] bytes, int at, int size) {
            if (length + size > output.length) {
                output = Arrays.copyOf(output, length + size + length / 8);
            }
            if (bytes != output || at != length) {
                System.arraycopy(bytes, at, output, length, size);
            }
            length += size;
        }

        @Override
        public void message(byte[] bytes, int at, int offset) {
            lastIntact = RecordCodec.sequence(bytes, at);
            // If a damaged record claims this sequence or a later one, its sequence field is itself damaged.
            damaged.removeIf(claimed -> claimed >= lastIntact);
            long entry = lastIntact - segment.first;
            if (entry >= 0 && entry < SegmentHeader.SPAN_MAX && !deleted.isSet((int) entry)) {
                add(bytes, at, RecordCodec.length(bytes, at));
            }
        }

        @Override
        public void deletes(SequenceRanges ranges, long listNumber) {
            SequenceRanges needed = lists.computeIfAbsent(listNumber, unused -> new SequenceRanges());
            ranges.forEach((from, to) -> addNeeded(from, to, listNumber, needed));
        }

        void addLists() {
            lists.forEach(this::addList);
        }

        private void addList(long listNumber, SequenceRanges needed) {
            if (!needed.isEmpty()) {
                needed.normalize();
                byte[] body = new byte[RecordCodec.HEADER + needed.encodedMax()];
                int end = needed.encode(body, RecordCodec.HEADER);
                int size = codec.encodePlain(body, 0, RecordCodec.DELETES, last, listNumber, end - RecordCodec.HEADER);
                add(body, 0, size);
            }
        }

        private void addNeeded(long from, long to, long listNumber, SequenceRanges needed) {
            Long floor = older.floorKey(from);
            NavigableMap<Long, Older> targets = floor == null ? older : older.tailMap(floor, true);
            for (Map.Entry<Long, Older> target : targets.entrySet()) {
                if (target.getKey() > to) {
                    return;
                }
                long start = Math.max(from, target.getKey());
                long stop = Math.min(to, target.getValue().last);
                if (start <= stop && target.getValue().compactedAt < listNumber) {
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
            ContentsCollector collector = new ContentsCollector(first);
            SegmentScan.of(output, length).forEach(collector, true);
            return collector.contents(generation, length).endingAt(last, lastTime);
        }
    }
}
