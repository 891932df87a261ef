package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentScan;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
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
 * Inserts records from another replica, as a new segment or as the next generation of the segment that covers their sequences. A patch is
 * planned and installed on the stream's lane, and written in the background. No checkpoint may run meanwhile; the next one syncs and
 * references the file.
 */
public record SegmentPatches(StoreContext context, FileMessages messages) {
    /** The index has an entry for each sequence, also where there is no message. */
    private static final int SPAN_MAX = SegmentHeader.SPAN_MAX / 4;

    /**
     * Plans the patches for records that are in ascending order and precede the newest segment.
     *
     * @param unknown sequences that no new segment may span: it would be rewritten, and grow, with each batch that contains some of them
     */
    public List<Patch> plan(List<byte[]> records, SequenceSet unknown) {
        List<Patch> patches = new ArrayList<>();
        Patch patch = null;
        for (byte[] record : records) {
            long sequence = RecordCodec.sequence(record, 0);
            if (patch == null
                    || sequence > patch.limit
                    || isBetween(unknown.next(patch.last + 1), patch.last, sequence)) {
                patch = new Patch(sequence);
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

    /** One file to write. */
    public final class Patch {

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

        private Patch(long sequence) {
            int number = messages.segments().numberOf(sequence);
            Segment empty = number == 0 ? null : messages.segments().get(number - 1);
            Segment next = messages.segments().get(number);
            this.old = next.first <= sequence ? next : empty != null && empty.first == sequence ? empty : null;
            this.first = old == null ? sequence : old.first;
            this.last = old == null ? sequence : old.last;
            this.limit = old == next ? next.last : Math.min(next.first, sequence + SPAN_MAX) - 1;
            this.checkpoint = context.progress().checkpointNumber();
            // Must differ from the name of a missing segment, which the last checkpoint still describes.
            this.generation = old == null ? Math.toIntExact(checkpoint + 1) : old.generation + 1;
            this.deleted = old == null ? new Deletions() : old.deleted.copy();
            if (old != null && old.listed != null) {
                old.listed.forEach(listed::add);
            }
        }

        /** Blocks on disk I/O. */
        public void write() throws IOException {
            Disk disk = context.disk();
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
            Path path = context.files().segment(first, generation);
            disk.delete(path);
            try (DiskFile file = disk.open(path)) {
                file.write(ByteBuffer.wrap(bytes), 0);
            }
            SegmentContents found = collector.contents(generation, bytes.length);
            result = found.endingAt(last, Math.max(found.lastTime(), old == null ? 0 : old.lastTime));
        }

        /** Deletes the file of a patch that is not installed: it takes space, and no erasure would find it. Blocks on disk I/O. */
        public void discard() throws IOException {
            context.disk().delete(context.files().segment(first, generation));
        }

        /** Adds the live messages of the old generation, and carries over its lists of deletions, which also concern older segments. */
        private void keepIntact(Disk disk, Segment segment, List<byte[]> all) throws IOException {
            Set<Long> replaced =
                    all.stream().map(record -> RecordCodec.sequence(record, 0)).collect(Collectors.toSet());
            SegmentScan scan = SegmentScan.read(disk, messages.segments().path(segment), segment.written);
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
                IndexFile.read(disk, context.files().index(first, segment.generation), context.asset())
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
            new SegmentHeader(context.asset(), first, generation, checkpoint).put(bytes, 0);
            ByteBuffer body = ByteBuffer.wrap(bytes).position(SegmentHeader.SIZE);
            all.forEach(body::put);
            int at = body.position();
            if (!listed.isEmpty()) {
                int listLength = listed.encode(bytes, at + RecordCodec.HEADER) - at - RecordCodec.HEADER;
                at += new RecordCodec().encodePlain(bytes, at, RecordCodec.DELETES, last, checkpoint + 1, listLength);
            }
            return Arrays.copyOf(bytes, at);
        }

        /**
         * Installs the written file in the store.
         *
         * @param obsolete receives the files that the next checkpoint does not reference
         */
        public void install(List<Path> obsolete) {
            SegmentContents contents = Objects.requireNonNull(result, "The patch was not written");
            Segment segment = old == null ? new Segment(first, generation) : old;
            if (old == null) {
                messages.segments().insert(segment);
            } else {
                forgetUnreadable(segment, contents);
                obsolete.addAll(messages.segments().filesOf(segment));
                messages.reader().forget(segment);
            }
            segment.deleted.set(segment.entries(), (int) (last - first));
            messages.segments().replaceFile(segment, contents, checkpoint);
            segment.sealed = true;
            segment.indexed = false;
            segment.unforced = true;
            segment.damaged = false;
            segment.needless = false;
            segment.listed = contents.deletes();
            messages.segments().attach(segment, contents.index());
            records.forEach(record -> count(segment, record));
            messages.totals().findFirst();
        }

        /** The rewrite has read the whole segment, and may have found more damage. */
        private void forgetUnreadable(Segment segment, SegmentContents contents) {
            for (long sequence = segment.nextLive(first); sequence != 0; sequence = segment.nextLive(sequence + 1)) {
                int entry = (int) (sequence - first);
                if (entry >= contents.entries() || contents.offsets()[entry] < 0) {
                    context.missing().add(RepairPart.MESSAGES, sequence, sequence);
                    messages.removal().forget(segment, sequence);
                }
            }
        }

        /** The log may have deleted a message while it was in transit. */
        private void count(Segment segment, byte[] record) {
            long sequence = RecordCodec.sequence(record, 0);
            if (!segment.isLive(sequence) && context.missing().lacks(RepairPart.MESSAGES, sequence)) {
                int size = RecordCodec.sizeOf(record, 0);

                segment.restore((int) (sequence - first), size);
                messages.totals().restored(1, size);
                context.damage()
                        .subjects()
                        .forgetUpTo(record, RecordCodec.HEADER, RecordCodec.subjectLength(record, 0), sequence);
                messages.subjects().insert(record, RecordCodec.HEADER, RecordCodec.subjectLength(record, 0), sequence);
            } else if (!segment.isLive(sequence)) {
                messages.writer().deleted(sequence, sequence);
                if (context.missing().erases()) {
                    messages.removal().eraseRemoved(sequence, sequence);
                }
            }
        }
    }
}
