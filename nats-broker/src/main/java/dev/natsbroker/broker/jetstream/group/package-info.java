/**
 * The streams of one group as the state of a replicated log: many streams, with their consumers, share its blocks.
 *
 * <p>A stream logs to a {@code BlockLog}, and asks its {@code StreamHost} whether it holds the lease. The leader writes its segments after it has
 * proposed a block, while the commit is in progress. Followers replay committed blocks into their {@code GroupStores}.
 *
 * <p>One block is in flight, and the next grows meanwhile; only full blocks of 256 KiB do not wait. A small block after a busy one waits briefly for
 * more ({@code CommitDelay}).
 *
 * <p>A commit waits for the fastest followers, which get each block at once. The others get batches ({@code AppendBatching}, {@code CommitSteps}), so
 * a commit can take 50 ms more if a fast follower stops. The leader sends a block before it writes it, and a follower's sync thread replies for
 * entries that Ratis has accepted.
 *
 * <p>Followers serve Direct Get behind a read index ({@code ReadBarrier}, {@code ReadIndex}). A follower passes the same barrier before it joins the
 * queue group.
 *
 * <p>Missing data is repaired, not served. A replicated store records in its checkpoint what it lacks ({@code MissingData}): ranges that are damaged,
 * or that it skipped by adopting another replica's manifest ({@code GroupNote.rebase}). It keeps following the log, while {@code Repairs} fetches the
 * ranges from any replica. Reading a damaged message throws and stops that stream, so a stream reads before it changes anything. A replica that is
 * catching up acknowledges entries of streams that it cannot serve. So a log is compacted only up to where a quorum is complete
 * ({@code StreamGroup.mayForget}), and a lagging replica is sent the checkpoint at that index, or the latest one after a restart of the sender
 * ({@code Checkpoints.toSkipTo}).
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.group;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
