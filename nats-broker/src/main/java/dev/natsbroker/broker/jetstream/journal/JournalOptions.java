package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.jetstream.blob.BlobOptions;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.time.Duration;

/**
 * The sizes of a journal.
 *
 * @param fileBytes the size of a file together with its records in blob files, at least 4 KiB; an entry that does not fit gets a larger file of its own
 * @param blockBytes the size of a buffer in which a batch is collected, at least 1 KiB; a larger batch becomes several blocks, in as many
 *     buffers
 * @param zeroChunkBytes how much of a new file is preallocated with zeros at a time
 * @param filesMax the number of files in use at which the journal is overloaded
 * @param sparesMax how many files are kept for reuse
 * @param syncPolicy when an entry is durable
 * @param retryDelay the delay before a checkpoint or write is retried on a full disk
 * @param blobs which records go to blob files, also in Raft logs
 */
public record JournalOptions(
        int fileBytes,
        int blockBytes,
        int zeroChunkBytes,
        int filesMax,
        int sparesMax,
        SyncPolicy syncPolicy,
        Duration retryDelay,
        BlobOptions blobs) {
    private static final int SMALL_FILE_BYTES = 4 << 20;
    private static final int FILES_PER_DISK = 64;
    private static final int RESERVE_PART = 4;

    /** A message of the default {@code max_payload} with its subject and headers. */
    private static final int BLOCK_BYTES = (1 << 20) + (128 << 10);

    /** Files of 64 MiB, at most 8 of them, blocks of 1.1 MiB, always synced. */
    public static final JournalOptions DEFAULTS =
            new JournalOptions(64 << 20, BLOCK_BYTES, 1 << 20, 8, 2, SyncPolicy.ALWAYS, Duration.ofSeconds(1));

    /** Checks and rounds the sizes. */
    public JournalOptions {
        atLeast("fileBytes", fileBytes, 4096);
        atLeast("blockBytes", blockBytes, 1024);
        atLeast("zeroChunkBytes", zeroChunkBytes, BlockFormat.SECTOR_BYTES);
        atLeast("filesMax", filesMax, 2);
        atLeast("sparesMax", sparesMax, 0);
        fileBytes = fileBytes / BlockFormat.PAGE_BYTES * BlockFormat.PAGE_BYTES;
        zeroChunkBytes = zeroChunkBytes / BlockFormat.SECTOR_BYTES * BlockFormat.SECTOR_BYTES;
        blockBytes = Math.min(blockBytes, fileBytes - BlockFormat.FILE_HEADER_BYTES);
    }

    /** Options with the usual blob files. */
    public JournalOptions(
            int fileBytes,
            int blockBytes,
            int zeroChunkBytes,
            int filesMax,
            int sparesMax,
            SyncPolicy syncPolicy,
            Duration retryDelay) {
        this(fileBytes, blockBytes, zeroChunkBytes, filesMax, sparesMax, syncPolicy, retryDelay, BlobOptions.DEFAULT);
    }

    private static void atLeast(String name, int value, int least) {
        if (value < least) {
            throw new IllegalArgumentException("The journal's " + name + " is " + value + ": at least " + least);
        }
    }

    /** Adapts the options to a disk with {@code usableBytes} free: on a small disk the files are smaller, to leave space for data. So they are with a small heap. */
    public JournalOptions forDiskOf(long usableBytes) {
        long fitting = Math.min(usableBytes / FILES_PER_DISK, HeapPlan.indexesOfOneStream());
        int most = (int) Math.min(fileBytes, Math.max(SMALL_FILE_BYTES, fitting));
        return new JournalOptions(most, blockBytes, zeroChunkBytes, filesMax, sparesMax, syncPolicy, retryDelay, blobs);
    }

    /** The space reserved for a full disk: a checkpoint must have space for what the streams hold in memory. */
    public long reserveBytes() {
        return Math.max(zeroChunkBytes, fileBytes / RESERVE_PART);
    }

    /** Returns a copy with another sync policy. */
    public JournalOptions withSyncPolicy(SyncPolicy policy) {
        return new JournalOptions(
                fileBytes, blockBytes, zeroChunkBytes, filesMax, sparesMax, policy, retryDelay, blobs);
    }

    /** Returns a copy with other rules for blob files. */
    public JournalOptions withBlobs(BlobOptions other) {
        return new JournalOptions(
                fileBytes, blockBytes, zeroChunkBytes, filesMax, sparesMax, syncPolicy, retryDelay, other);
    }
}
