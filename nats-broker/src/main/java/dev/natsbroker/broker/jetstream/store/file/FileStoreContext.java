package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.store.file.lsm.IndexMemory;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import java.util.concurrent.Executor;

/**
 * The environment of a file store.
 *
 * @param disk the file layer
 * @param log the journal of the stream's lane
 * @param background runs slow work that nothing waits for (writing and merging indexes, removing a deleted stream's files)
 * @param options the layout
 * @param memory the budget that the stores of a server share
 */
public record FileStoreContext(
        Disk disk, CommandLog log, Executor background, FileStoreOptions options, IndexMemory memory) {}
