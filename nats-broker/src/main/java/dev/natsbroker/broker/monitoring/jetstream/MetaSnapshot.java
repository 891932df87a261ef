package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.replica.CheckpointStatus;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;
import java.util.Objects;

/**
 * A checkpoint.
 *
 * @param pendingEntries how many entries of the log came after it
 * @param pendingSize their bytes
 * @param lastTime Go's zero time if there was none since the server's start
 * @param lastDuration in nanoseconds
 */
public record MetaSnapshot(
        long pendingEntries,
        long pendingSize,
        Instant lastTime,
        @OmitEmpty long lastDuration) {
    static final MetaSnapshot NONE = new MetaSnapshot(0, 0, GoTime.ZERO, 0);

    static MetaSnapshot of(ReplicaStatus replica) {
        CheckpointStatus last = replica.checkpoint();
        return new MetaSnapshot(
                Math.max(0, replica.applied() - last.index()),
                last.bytesSince(),
                Objects.requireNonNullElse(last.time(), GoTime.ZERO),
                last.nanos());
    }
}
