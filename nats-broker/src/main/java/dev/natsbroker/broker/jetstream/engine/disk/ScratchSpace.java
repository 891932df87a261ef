package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.disk.Disk;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/**
 * A directory for files that need not survive a restart. It is in the store, so that it is encrypted like the store.
 *
 * @param background runs the disk I/O
 */
public record ScratchSpace(Disk disk, Path directory, Executor background) {}
