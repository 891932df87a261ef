package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.blob.BlobHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads all records of a segment file, whatever state it is in. Damage to one record loses only that record: {@link RecordSearch} finds the
 * next one. Used by one thread.
 */
public final class SegmentScan {
    /** Receives the records in file order. */
    public interface Visitor {
        /** A message; its record is at {@code at} of {@code bytes} and at {@code offset} of the file. */
        void message(byte[] bytes, int at, int offset);

        /** Deleted sequences, known at the checkpoint with that number. */
        void deletes(SequenceRanges ranges, long number);

        /** The stream skipped to {@code sequence} without storing a message. */
        void skip(long sequence, long time);

        /** A damaged range; {@code sequence} is that of the single record it held, -1 if it may have held others. */
        void damaged(int offset, int bytes, long sequence);

        /** A partly overwritten message: if it is deleted, its erasure was interrupted. */
        default void torn(int offset, int bytes, long sequence) {
            damaged(offset, bytes, sequence);
        }
    }

    private final RecordCodec codec = new RecordCodec();
    private final byte[] bytes;
    private final int start;
    private final int length;
    private final RecordSearch search;
    /** The highest sequence of a message so far. */
    private long last;

    private SegmentScan(byte[] bytes, int start, int length, boolean cut) {
        this.start = start;
        this.bytes = bytes;
        this.length = length;
        this.search = new RecordSearch(codec, bytes, length, cut);
    }

    /** Reads the first {@code lengthMax} bytes of a segment, or all if there are fewer. */
    public static SegmentScan read(Disk disk, Path path, long lengthMax) throws IOException {
        try (DiskFile file = SegmentFile.openExisting(disk, path)) {
            return read(file, lengthMax);
        }
    }

    /** Reads the first {@code lengthMax} bytes of an open file, or all if there are fewer. */
    public static SegmentScan read(DiskFile file, long lengthMax) throws IOException {
        int wanted = Math.toIntExact(Math.min(file.size(), Math.min(lengthMax, Disk.READ_BYTES_MAX)));
        byte[] bytes = new byte[wanted];
        return new SegmentScan(bytes, SegmentHeader.SIZE, file.read(ByteBuffer.wrap(bytes), 0), wanted < lengthMax);
    }

    /** Reads records that are in memory. */
    public static SegmentScan of(byte[] bytes, int length) {
        return new SegmentScan(bytes, SegmentHeader.SIZE, length, false);
    }

    /** Reads the content of a blob file, which may end within a record. */
    public static SegmentScan ofBlob(byte[] bytes) {
        return new SegmentScan(bytes, BlobHeader.BYTES, bytes.length, true);
    }

    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return length;
    }

    /** The subjects that the records in a damaged range claim, by their sequences, as far as the headers still make sense. */
    public Map<Long, byte[]> claimedSubjects(int offset, int damagedBytes) {
        Map<Long, byte[]> claimed = new TreeMap<>();
        for (int at = offset;
                at - offset < damagedBytes && length - at >= RecordCodec.HEADER;
                at += RecordCodec.length(bytes, at)) {
            int subjectAt = at + RecordCodec.HEADER;
            int subjectEnd = subjectAt + RecordCodec.subjectLength(bytes, at);
            if (subjectEnd > subjectAt && subjectEnd <= length) {
                claimed.put(RecordCodec.sequence(bytes, at), Arrays.copyOfRange(bytes, subjectAt, subjectEnd));
            }
            if (!RecordCodec.isPlausible(bytes, at, length)) {
                break;
            }
        }
        return claimed;
    }

    /**
     * Visits all records. An unreadable tail is reported as damaged only if {@code complete} says that the file should be intact up to there.
     *
     * @return the offset after the last intact record
     */
    public int forEach(Visitor visitor, boolean complete) {
        int at = start;
        int end = at;
        while (at < length) {
            if (codec.isIntact(bytes, at, length)) {
                int recordEnd = at + RecordCodec.length(bytes, at); // first: the visitor may move the record
                show(visitor, at);
                at = recordEnd;
                end = at;
                continue;
            }
            int next = search.endOfDamage(at, last);
            if (isTornErasure(at, next)) {
                visitor.torn(at, next - at, RecordCodec.sequence(bytes, at));
            } else if (next < length || complete) {
                visitor.damaged(at, next - at, guess(at, next));
            }
            at = next;
        }
        return end;
    }

    private boolean isTornErasure(int at, int next) {
        return isOneRecord(at, next) && codec.isTornErasure(bytes, at);
    }

    private boolean isOneRecord(int at, int next) {
        return RecordCodec.isPlausible(bytes, at, length) && at + RecordCodec.length(bytes, at) == next;
    }

    private long guess(int at, int next) {
        return isOneRecord(at, next) && RecordCodec.kind(bytes, at) == RecordCodec.MESSAGE
                ? RecordCodec.sequence(bytes, at)
                : -1;
    }

    private void show(Visitor visitor, int at) {
        switch (RecordCodec.kind(bytes, at)) {
            case RecordCodec.MESSAGE -> {
                last = Math.max(last, RecordCodec.sequence(bytes, at));
                visitor.message(bytes, at, at);
            }
            case RecordCodec.SKIP -> visitor.skip(RecordCodec.sequence(bytes, at), RecordCodec.time(bytes, at));
            case RecordCodec.DELETES -> showDeletes(visitor, at);
            default -> {
                // an erased message counts as absent
            }
        }
    }

    private void showDeletes(Visitor visitor, int at) {
        SequenceRanges ranges = new SequenceRanges();
        int length = RecordCodec.length(bytes, at);
        if (ranges.addEncoded(bytes, at + RecordCodec.HEADER, at + length)) {
            visitor.deletes(ranges, RecordCodec.time(bytes, at));
        } else {
            visitor.damaged(at, length, -1);
        }
    }
}
