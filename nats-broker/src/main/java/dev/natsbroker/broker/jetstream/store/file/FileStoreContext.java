package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import java.util.concurrent.Executor;

/**
 * The environment of a file store.
 *
 * @param disk the file layer
 * @param log the journal of the stream's lane
 * @param background runs slow work that nothing waits for (removing a deleted stream's files)
 * @param options the layout
 */
public record FileStoreContext(Disk disk, CommandLog log, Executor background, FileStoreOptions options) {}
