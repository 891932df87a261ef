package dev.natsbroker.broker.jetstream.engine.limits;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How full one kind of a server's storage is, and when it will be.
 *
 * @param usedBytes the bytes of the stored messages
 * @param limitBytes the limit; for the disk, what is stored plus what is free
 * @param refusingSince since when messages are refused for want of space; null if none was lately
 * @param timeLeft until the limit at the present growth; null without growth
 */
public record StorageOutlook(
        Kind kind,
        long usedBytes,
        long limitBytes,
        @Nullable Instant refusingSince,
        @Nullable Duration timeLeft) {
    /** What sets the limit. */
    public enum Kind {
        /** {@code max_memory_store}. */
        MEMORY,
        /** {@code max_file_store}. */
        FILE,
        /** The file system of the store. */
        DISK
    }
}
