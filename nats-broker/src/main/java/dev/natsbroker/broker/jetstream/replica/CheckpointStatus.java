package dev.natsbroker.broker.jetstream.replica;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The last checkpoint of a replica.
 *
 * @param index the last entry whose effects it holds
 * @param bytesSince the size of the entries after it
 * @param time when it was written; null if that was not in this run of the server
 * @param nanos how long that took
 */
public record CheckpointStatus(
        long index, long bytesSince, @Nullable Instant time, long nanos) {}
