package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Puts records of another replica among the segments: as a new segment, or as the next generation of the one that has their sequences. Planned and
 * installed on the stream's lane, written in the background. No checkpoint may run meanwhile; the next one forces the file and makes it count.
 */
final class SegmentPatch {
    /** The index has an entry for each sequence, also where there is no message. */
    private static final int SPAN_MAX = Segments.SPAN_MAX / 4;

    private final StreamCore core;
    private final @Nullable Segment old;
    private final long first;
    private final int generation;
    private final long checkpoint;
    private final Deletions deleted;
    private final SequenceRanges listed = new SequenceRanges();
    private final List<byte[]> records = new ArrayList<>();

    /** The highest sequence that it may take. */
    private final long limit;

    private long last;
    private @Nullable SegmentContents result;

    private SegmentPatch(StreamCore core, long sequence) {
        int number = core.segments.numberOf(sequence);
        Segment empty = number == 0 ? null : core.segments.get(number - 1);
        Segment next = core.segments.get(number);
        this.core = core;
        this.old = next.first <= sequence ? next : empty != null && empty.first == sequence ? empty : null;
        this.first = old == null ? sequence : old.first;
        this.last = old == null ? sequence : old.last;
        this.limit = old == next ? next.last : Math.min(next.first, sequence + SPAN_MAX) - 1;
        this.checkpoint = core.checkpointNumber;
        // Not the name of a segment that has gone missing: the last checkpoint still describes that one.
        this.generation = old == null ? Math.toIntExact(checkpoint + 1) : old.generation + 1;
        this.deleted = old == null ? new Deletions() : old.deleted.copy();
        if (old != null && old.listed != null) {
            old.listed.forEach(listed::add);
        }
    }

    /**
     * The patches for records that rise, and lie before the newest segment.
     *
     * @param unknown no new segment spans these sequences: it would be rewritten, and grow, with each batch that has some of them
     */
    static List<SegmentPatch> plan(StreamCore core, List<byte[]> records, SequenceSet unknown) {
        List<SegmentPatch> patches = new ArrayList<>();
        SegmentPatch patch = null;
        for (byte[] record : records) {
            long sequence = RecordCodec.sequence(record, 0);
            if (patch == null
                    || sequence > patch.limit
                    || isBetween(unknown.next(patch.last + 1), patch.last, sequence)) {
                patch = new SegmentPatch(core, sequence);
                patches.add(patch);
            }
            patch.records.add(record);
            patch.last = Math.max(patch.last, sequence);
        }
        return patches;
    }

    private static boolean isBetween(long sequence, long low, long high) {
        return sequence > low && sequence < high;
    }

    /** Waits for the device. */
    void write() throws IOException {
        Disk disk = core.context.disk();
        List<byte[]> all = new ArrayList<>(records);
        if (old != null) {
            keepIntact(disk, old, all);
        }
        byte[] bytes = assemble(all);
        ContentsCollector collector = new ContentsCollector(first);
        SegmentScan.of(bytes, bytes.length).forEach(collector, true);
        if (!collector.damage(last).isEmpty()) {
            throw new IOException("Messages " + first + " to " + last + " have arrived damaged");
        }
        Path path = core.files.segment(first, generation);
        disk.delete(path);
        try (DiskFile file = disk.open(path)) {
            file.write(ByteBuffer.wrap(bytes), 0);
        } catch (IOException e) {
            disk.delete(path); // what little there was space for is needed
            throw e;
        }
        SegmentContents found = collector.contents(generation, bytes.length);
        result = found.endingAt(last, Math.max(found.lastTime(), old == null ? 0 : old.lastTime));
    }

    /** Adds the live messages of the old generation, and takes over its lists of deletions, which concern older segments, too. */
    private void keepIntact(Disk disk, Segment segment, List<byte[]> all) throws IOException {
        Set<Long> replaced =
                all.stream().map(record -> RecordCodec.sequence(record, 0)).collect(Collectors.toSet());
        SegmentScan scan = SegmentScan.read(disk, core.segments.path(segment), segment.written);
        ContentsCollector collector = new ContentsCollector(first);
        scan.forEach(collector, true);
        SegmentContents contents = collector.contents(segment.generation, segment.written);
        for (int i = 0; i < contents.entries(); i++) {
            int at = contents.offsets()[i];
            if (at >= 0 && !deleted.isSet(i) && !replaced.contains(first + i)) {
                all.add(Arrays.copyOfRange(scan.bytes(), at, at + RecordCodec.length(scan.bytes(), at)));
            }
        }
        all.sort(Comparator.comparingLong(record -> RecordCodec.sequence(record, 0)));
        contents.deletes().forEach(listed::add);
        try {
            IndexFile.read(disk, core.files.index(first, segment.generation), core.asset)
                    .deletes()
                    .forEach(listed::add);
        } catch (DamagedFileException | NoSuchFileException e) {
            // Only for a list that is damaged in the segment, which was found when the store was opened.
        }
    }

    private byte[] assemble(List<byte[]> all) {
        listed.normalize();
        int length = all.stream().mapToInt(record -> record.length).sum();
        byte[] bytes = new byte[SegmentHeader.SIZE + length + RecordCodec.HEADER + listed.encodedMax()];
        new SegmentHeader(core.asset, first, generation, checkpoint).put(bytes, 0);
        ByteBuffer body = ByteBuffer.wrap(bytes).position(SegmentHeader.SIZE);
        all.forEach(body::put);
        int at = body.position();
        if (!listed.isEmpty()) {
            int listLength = listed.encode(bytes, at + RecordCodec.HEADER) - at - RecordCodec.HEADER;
            at += new RecordCodec().encodePlain(bytes, at, RecordCodec.DELETES, last, checkpoint + 1, listLength);
        }
        return Arrays.copyOf(bytes, at);
    }

    /** @param obsolete takes the files that the next checkpoint does not name */
    void install(MessageRemoval removal, List<Path> obsolete) {
        SegmentContents contents = Objects.requireNonNull(result, "The patch was not written");
        Segment segment = old == null ? new Segment(first, generation) : old;
        if (old == null) {
            core.segments.insert(segment);
        } else {
            forgetUnreadable(segment, contents, removal);
            obsolete.addAll(List.of(core.segments.path(segment), core.files.index(first, segment.generation)));
            core.reader.forget(segment);
        }
        segment.deleted.set(segment.entries(), (int) (last - first));
        core.segments.replaceFile(segment, contents, checkpoint);
        segment.sealed = true;
        segment.indexed = false;
        segment.unforced = true;
        segment.damaged = false;
        segment.needless = false;
        segment.listed = contents.deletes();
        records.forEach(record -> count(segment, record, removal));
        core.segments.attach(segment, contents.index(core.table));
        core.first = core.messages > 0 ? core.nextLive(1) : core.last + 1;
    }

    /** Rewriting has read the whole segment, and may have found more damage. */
    private void forgetUnreadable(Segment segment, SegmentContents contents, MessageRemoval removal) {
        for (long sequence = segment.nextLive(first); sequence != 0; sequence = segment.nextLive(sequence + 1)) {
            int entry = (int) (sequence - first);
            if (entry >= contents.entries() || contents.offsets()[entry] < 0) {
                core.missing.add(RepairPart.MESSAGES, sequence, sequence);
                removal.forget(segment, sequence);
            }
        }
    }

    /** The log may have deleted a message while it was on its way. */
    private void count(Segment segment, byte[] record, MessageRemoval removal) {
        long sequence = RecordCodec.sequence(record, 0);
        if (!segment.isLive(sequence) && core.missing.lacks(RepairPart.MESSAGES, sequence)) {
            int size = RecordCodec.sizeOf(record, 0);
            core.table.addAnywhere(record, RecordCodec.HEADER, RecordCodec.subjectLength(record, 0), sequence);
            segment.restore((int) (sequence - first), size);
            core.messages++;
            core.bytes += size;
        } else if (!segment.isLive(sequence)) {
            core.writer.deleted(sequence, sequence);
            if (core.missing.erases) {
                removal.eraseAgain(sequence);
            }
        }
    }
}
