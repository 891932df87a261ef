/**
 * The JetStream engine of one server: lanes, journals and recovery, and each account's registries of streams and consumers, limits and usage.
 *
 * <p>Recovery, checkpoints and shutdown work on 32 streams in parallel, and a new stream syncs its files in parallel: the file system commits
 * concurrent syncs with one write of its own journal.
 *
 * <p>A lane can host streams of several logs, each with its own {@code CommitQueue}. A request about an idle stream causes no sync.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
