/**
 * The messages of a file store: writing, reading, indexing, removing, compacting and loading its segments.
 *
 * <p>The compaction after a checkpoint is cheap, but leaves the newest segment, lists of deletions and partly used blob files alone. If the segments
 * with their indexes and blob files take more than 1.7 times what the stream stores, plus 128 KiB, a checkpoint can also <em>shrink</em> the stream
 * ({@code ShrinkPlan}):
 *
 * <ul>
 *   <li>It seals the newest segment if that is wasteful. One that only lists deletions is replaced by its next generation.
 *   <li>It compacts each segment that takes more than 1.5 times what it stores.
 *   <li>It merges adjacent segments with up to 128 KiB of messages into the next generation of the first.
 * </ul>
 *
 * <p>A stream asks for such checkpoints when its messages have not changed for 15 s, also after a start ({@code IdleShrinking}). They also delete
 * expired {@code .ids} and replaced runs. Busy streams shrink when those of a log could free more than 32 MiB together, beginning with the one that
 * frees most.
 *
 * <p>A compaction also compresses a sealed segment, if the stream and the server ask for that ({@code SegmentCompression}).
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.segment;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
