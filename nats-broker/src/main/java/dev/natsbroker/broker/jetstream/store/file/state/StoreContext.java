package dev.natsbroker.broker.jetstream.store.file.state;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;

/**
 * The context that all parts of one stream's store share. Immutable.
 *
 * @param disk the file layer
 * @param log the journal of the stream's lane, or the Raft log of its group
 * @param files the paths of the stream's files
 * @param asset the stream's id in the log and in the headers of its files
 */
public record StoreContext(Disk disk, CommandLog log, StreamFiles files, long asset) {

    /** Whether other servers store the same stream, so that damage can be repaired. */
    public boolean hasReplicas() {
        return log.hasReplicas();
    }

    /** Whether a segment with this asset id belongs to the stream. An imported store keeps the segments of earlier ones. */
    public boolean owns(long id) {
        return id == asset || id < asset && (hasReplicas() || disk.exists(files.imported()));
    }
}
