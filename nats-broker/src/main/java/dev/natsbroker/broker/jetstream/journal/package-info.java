/**
 * The write-ahead log of a lane: group commit, checkpoints, recovery.
 *
 * <ul>
 *   <li>Each lane has its own sync thread, which writes with direct I/O where the file system offers it, and syncs; meanwhile the next block fills
 *       (group commit). Only a recovery reads the journal, so the page cache would be an extra copy.
 *   <li>Effects that no response waits for, and all effects with a sync interval, go into the page cache at the end of each batch, where they survive
 *       a crash of the process. The lane does not write them if they follow an effect that is waited for, or while the sync thread writes the same
 *       file, because it would block on the disk. While awaited blocks keep coming, the other effects go with the next of those ({@code WriteDelay}).
 *   <li>Journal files are preallocated with zeros and reused, because fdatasync is several times faster on a file that does not grow.
 * </ul>
 *
 * <p>After a failed sync the page cache may hold data that the disk does not. So each stream goes back to its last checkpoint, and the entries are
 * written again.
 *
 * <p>A full disk is not a failure: a write that found no space has not happened. Messages are rejected, while small effects (purges, deletes, acks)
 * still fit into the journal's preallocated space. If the pending block does not fit, a checkpoint replaces it, for which the journal deletes its
 * spare files and the store's reserve file. The reserve covers what streams hold in memory: they share a limit for that, and write large messages to
 * their segments before logging them. A checkpoint that finds no space for one stream continues with the others, starting with those that free space.
 * The reserve is not spent on index files or preallocation. If it is still not enough, the entries keep waiting, and their publishers are told that
 * the outcome is unknown (10008).
 *
 * <p>A full disk that shows only at the sync is a failed sync ({@code LostWritesException}).
 *
 * <p>A recovery deletes all files, including the spares, because they may contain truncated entries or erased messages. A second after an erasure,
 * and then at most every 10 s, the journal starts a new file and a checkpoint, and deletes every file that has ever held an earlier entry. It does
 * the same when an R1 stream has moved away.
 *
 * <p>Before a start deletes the journal, it copies the entries of each missing or unreadable stream to a file ({@code KeptEntries}), which the first
 * start that finds the stream replays ({@code KeptJournal}). A deleted stream is told from a missing one by an empty entry with the complement of its
 * number, and until that is durable by its {@code .deleted-ID}.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.journal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
