/**
 * The file store: its facade, and its loading, replay, checkpoints and repair. The format is in docs/internals/store-format.md.
 *
 * <p>Reads of recent messages are served from memory. A sequential reader gets a read-ahead window. Random reads go into a cache that the streams of
 * a lane share ({@code ReadCache}), so the values of a key-value store are read from disk once.
 *
 * <p>Subjects and message ids are in memory until they exceed their share of {@code IndexMemory}, and then in a {@code DiskMap}. That map is not a
 * library, because the journal already makes it durable, and because it has to run on the simulated disk. RocksDB would also add a large native
 * library. {@code ChainSearch} and {@code FilterScan} find the messages of a subject.
 *
 * <p>Appended records collect in a tail buffer of 256 KiB. Removals set deletion bits, which become one record of deletes at the latest with the
 * checkpoint. A full buffer is written up to a multiple of 256 KiB in the file, and the remainder stays in memory. A file can therefore end inside a
 * record until the next checkpoint, which writes everything. If publishers wait for a commit, it is written 128 KiB at a time, while the log is
 * synced.
 *
 * <p>The log's next sync waits behind whatever the device was given before. So a segment is synced in the background after each MiB, and a checkpoint
 * writes one stream at a time, unless a request, a stop or the next checkpoint waits for it. The space of a deleted segment is always freed a MiB at
 * a time, because some devices discard it at once.
 *
 * <p>A recovery loads a sealed segment from its {@code .idx}. The newest one is read up to the length that the checkpoint names. The rest is
 * cut off, because the journal has it; if the journal is damaged, the rest is kept as {@code .rest} until the end of the recovery.
 *
 * <p>Segments of the stream that the checkpoint does not name are deleted, because they were replaced or are contained in the journal.
 *
 * <p>A checkpoint is captured on the stream's lane and written in the background, in this order:
 *
 * <ol>
 *   <li>Sync the modified segments.
 *   <li>Write the {@code .idx}, {@code .ids}, {@code .manifest}, {@code .producers}, {@code clock} and {@code stream.meta} files, and sync their
 *       directories.
 *   <li>Write {@code checkpoint} and sync the directory. This commits the new state.
 *   <li>Write the {@code .state} files and sync their directory. The earlier journal entries are now redundant.
 *   <li>Unlink empty segments, overwrite erased messages and remove their subjects from the {@code .idx}, and compact segments that are less than
 *       half live, or are to be compressed, into their next generation. The next checkpoint names the new file, after which the old one is unlinked.
 * </ol>
 *
 * <p>Compaction keeps a list of deletions until every segment that it refers to is deleted or was compacted later. The journal is released only after
 * all five steps, so that a recovery repeats pending erasures.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
