package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.store.file.lsm.IndexMemory;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a file store.
 *
 * @param disk the file layer
 * @param log the journal of the stream's lane
 * @param background runs slow work that nothing waits for (writing and merging indexes, removing a deleted stream's files)
 * @param options the layout
 * @param memory the budget that the stores of a server share
 * @param compressesSegments tells from a stream's configuration whether its sealed segments are compressed; null if the stores do not write that
 *     format, and compress each payload instead
 */
public record FileStoreContext(
        Disk disk,
        CommandLog log,
        Executor background,
        FileStoreOptions options,
        IndexMemory memory,
        @Nullable Predicate<byte[]> compressesSegments) {}
