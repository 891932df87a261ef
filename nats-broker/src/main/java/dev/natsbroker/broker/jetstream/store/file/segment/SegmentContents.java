package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import java.util.function.IntUnaryOperator;

/**
 * The contents of a segment file, without the payloads: as read from its index file or found by a scan. Immutable by convention.
 *
 * @param first the segment's first sequence
 * @param generation its generation
 * @param length how many bytes of the segment file were scanned
 * @param last the last sequence that it accounts for
 * @param lastTime the time of the last message or skip
 * @param deletes the sequences, of this and older segments, that it lists as deleted
 * @param entries how many of the array elements are valid
 * @param offsets where each sequence's record starts, -1 for none
 * @param locals the number of each message's subject
 * @param sizes the accounted size of each message
 * @param subjects the subjects, concatenated
 * @param starts where each subject starts, followed by the end of the last
 */
record SegmentContents(
        long first,
        int generation,
        int length,
        long last,
        long lastTime,
        SequenceRanges deletes,
        int entries,
        int[] offsets,
        int[] locals,
        int[] sizes,
        byte[] subjects,
        int[] starts) {

    int subjectCount() {
        return starts.length - 1;
    }

    boolean fits(Segment segment) {
        return first == segment.first && generation == segment.generation && length == segment.length;
    }

    /** A copy for a segment that accounts for more sequences than its records show. */
    SegmentContents endingAt(long sequence, long time) {
        return new SegmentContents(
                first, generation, length, sequence, time, deletes, entries, offsets, locals, sizes, subjects, starts);
    }

    /** The contents of a segment whose index is loaded, {@linkplain #withLiveSubjects with its live subjects}. */
    static SegmentContents of(Segment segment, SegmentIndex index, SequenceRanges deletes) {
        SubjectNames names = index.names;
        int[] starts = new int[names.size() + 1];
        for (int i = 0; i < names.size(); i++) {
            starts[i + 1] = starts[i] + (index.hasLive(i, segment.deleted) ? names.length(i) : 0);
        }
        return new SegmentContents(
                segment.first,
                segment.generation,
                segment.length,
                segment.last,
                segment.lastTime,
                deletes,
                index.entries,
                index.offsets,
                index.locals,
                index.sizes,
                gather(names.bytes(), names::offset, starts),
                starts);
    }

    /** A subject that has no message left needs no name, and an erased one must have none. */
    SegmentContents withLiveSubjects(Deletions deleted) {
        boolean[] isLive = new boolean[subjectCount()];
        for (int i = 0; i < entries; i++) {
            if (offsets[i] >= 0 && !deleted.isSet(i)) {
                isLive[locals[i]] = true;
            }
        }
        int[] kept = new int[starts.length];
        for (int i = 0; i < isLive.length; i++) {
            kept[i + 1] = kept[i] + (isLive[i] ? starts[i + 1] - starts[i] : 0);
        }
        byte[] names = gather(subjects, i -> starts[i], kept);
        return new SegmentContents(
                first, generation, length, last, lastTime, deletes, entries, offsets, locals, sizes, names, kept);
    }

    private static byte[] gather(byte[] names, IntUnaryOperator offsetOf, int[] starts) {
        byte[] gathered = new byte[starts[starts.length - 1]];
        for (int i = 0; i + 1 < starts.length; i++) {
            System.arraycopy(names, offsetOf.applyAsInt(i), gathered, starts[i], starts[i + 1] - starts[i]);
        }
        return gathered;
    }

    /** Whether a live message has no subject name, as happens if the index was written after the message was deleted. */
    boolean lacksNames(Deletions deleted) {
        for (int i = 0; i < entries; i++) {
            if (offsets[i] >= 0 && !deleted.isSet(i) && starts[locals[i] + 1] == starts[locals[i]]) {
                return true;
            }
        }
        return false;
    }

    SegmentIndex index() {
        SegmentIndex index = new SegmentIndex(entries, new SubjectNames(subjects, starts));
        for (int i = 0; i < entries; i++) {
            if (offsets[i] < 0) {
                index.addAbsent(i + 1);
            } else {
                index.addLocal(offsets[i], sizes[i], locals[i]);
            }
        }
        index.addAbsent((int) (last - first + 1));
        return index;
    }

    /** While a segment is being opened, counts its live messages in the segment and in the stream's subjects. */
    void count(Segment segment, TableLoader loader) {
        loader.begin(subjectCount());
        for (int i = 0; i < entries; i++) {
            if (offsets[i] < 0) {
                segment.deleted.set(i);
                continue;
            }
            segment.stored++;
            segment.storedBytes += sizes[i];
            if (!segment.deleted.isSet(i)) {
                loader.count(locals[i], first + i);
                segment.messages++;
                segment.bytes += sizes[i];
            }
        }
        if (segment.entries() > entries) {
            segment.deleted.set(entries, segment.entries() - 1);
        }
        for (int i = 0; i < subjectCount(); i++) {
            loader.subject(i, subjects, starts[i], starts[i + 1] - starts[i]);
        }
    }
}
