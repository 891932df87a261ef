package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.BlockEncoder;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;

/**
 * How a stream is laid out in files.
 *
 * @param segmentBytes the size at which a segment is sealed and the next one started
 * @param tailBytes how much is buffered in memory before it is written to the segment
 * @param indexBytesMax how much memory the loaded indexes of sealed segments may take together
 * @param compactionsMax how many full segments one checkpoint rewrites at most, so that it does not block the sync thread
 * @param diskIndexes when and how subjects and message ids move to disk
 */
public record FileStoreOptions(
        int segmentBytes, int tailBytes, long indexBytesMax, int compactionsMax, DiskIndexOptions diskIndexes) {
    private static final int SEGMENT_BYTES_MAX = 1 << 30;
    private static final int SECTOR_BYTES = 512;
    private static final int PAGE_BYTES = 4096;

    /** Segments of 16 MiB, a tail of 256 KiB, 48 MiB of indexes, 4 compactions. */
    public static final FileStoreOptions DEFAULT =
            new FileStoreOptions(16 << 20, 256 << 10, 48 << 20, 4, DiskIndexOptions.DEFAULT);

    /** Checks the ranges. */
    public FileStoreOptions {
        if (segmentBytes < 256 || segmentBytes > SEGMENT_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "segmentBytes is " + segmentBytes + ", must be 256 to " + SEGMENT_BYTES_MAX);
        }
        if (tailBytes < 128 || tailBytes > segmentBytes * 2) {
            throw new IllegalArgumentException("tailBytes is " + tailBytes + ", must be 128 to two segments");
        }
    }

    /** What the segments of a stream may take whatever it stores: usually 128 KiB. */
    int slackBytes() {
        return segmentBytes / 128;
    }

    /** The least space that is worth a checkpoint: usually 32 KiB. */
    int gainBytesMin() {
        return Math.max(SECTOR_BYTES / 4, slackBytes() / 4);
    }

    /** What the partly filled blocks of a segment's files count as: usually 8 KiB. */
    int segmentOverheadBytes() {
        return Math.min(2 * PAGE_BYTES, slackBytes());
    }

    /** Segments are merged while their messages take no more than this together: usually 128 KiB. */
    int mergedBytesMax() {
        return Math.min(32 * PAGE_BYTES, segmentBytes / 2);
    }

    /** How much of a segment is compressed as one block: usually 64 KiB. */
    int blockBytes() {
        return Math.min(BlockEncoder.BLOCK_BYTES_MAX, segmentBytes / 4);
    }

    /** The newest segment of an idle stream is sealed and compressed if it stores this much: usually 1 MiB. */
    int compressedBytesMin() {
        return segmentBytes / 16;
    }

    /** Adapts a tail of whole pages to what as many pages of {@code disk} hold. */
    public FileStoreOptions alignedTo(Disk disk) {
        int tail = tailBytes % PAGE_BYTES == 0 ? tailBytes / SECTOR_BYTES * disk.sectorBytes() : tailBytes;
        return new FileStoreOptions(segmentBytes, tail, indexBytesMax, compactionsMax, diskIndexes);
    }
}
