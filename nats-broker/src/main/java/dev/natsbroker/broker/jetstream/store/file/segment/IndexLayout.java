package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * What the head of an {@link IndexFile} says about the rest. Not verified, because the checksum covers the whole file.
 *
 * @param ranges the number of deleted ranges
 * @param rows one for each sequence, or in a sparse file for each message
 */
record IndexLayout(int ranges, int rows, boolean isSparse, long fileBytes) {

    static final IndexLayout UNKNOWN = new IndexLayout(0, 0, false, 0);

    static final int FIXED = 48;
    static final int RANGE_BYTES = 16;
    static final int ROW_BYTES = 12;
    static final int SPARSE_ROW_BYTES = 16;

    private static final int HEAD_BYTES = FileFrame.BODY + FIXED;
    private static final int RANGES_AT = FileFrame.BODY + 32;
    private static final int ROWS_AT = FileFrame.BODY + 44;

    /** A point read of a sparse file is a search, so it has to save an eighth of the segment's length. */
    static boolean prefersSparse(long entries, long messages, long segmentBytes) {
        return ROW_BYTES * entries - SPARSE_ROW_BYTES * messages > segmentBytes / 8;
    }

    static IndexLayout of(byte[] file) {
        return of(file, file.length);
    }

    private static IndexLayout of(byte[] head, long fileBytes) {
        int ranges = Bytes.getInt(head, RANGES_AT);
        int rows = Bytes.getInt(head, ROWS_AT);
        return ranges < 0 ? UNKNOWN : new IndexLayout(ranges, rows < 0 ? ~rows : rows, rows < 0, fileBytes);
    }

    static IndexLayout read(DiskFile file) throws IOException {
        byte[] head = new byte[HEAD_BYTES];
        return file.read(ByteBuffer.wrap(head), 0) == HEAD_BYTES ? of(head, file.size()) : UNKNOWN;
    }

    static IndexLayout readIfPossible(Disk disk, Path path) {
        try (DiskFile file = disk.openExisting(path)) {
            return read(file);
        } catch (IOException e) {
            return UNKNOWN; // loading the index handles and reports that
        }
    }

    long rowBytes() {
        return (long) rows * (isSparse ? SPARSE_ROW_BYTES : ROW_BYTES);
    }

    /** Reads the offset of one entry's record; -1 if there is none. */
    int offsetOf(int entry, DiskFile file, ByteBuffer scratch) throws IOException {
        if (!isSparse) {
            return entry < rows ? cell(entry, file, scratch) : -1;
        }
        int low = 0;
        int high = rows - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int found = cell(middle, file, scratch);
            if (found == entry) {
                return cell((long) rows + middle, file, scratch);
            } else if (found < entry) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    private int cell(long number, DiskFile file, ByteBuffer scratch) throws IOException {
        long at = HEAD_BYTES + (long) RANGE_BYTES * ranges + number * Integer.BYTES;
        return file.read(scratch.clear().limit(Integer.BYTES), at) == Integer.BYTES ? scratch.getInt(0) : -1;
    }
}
