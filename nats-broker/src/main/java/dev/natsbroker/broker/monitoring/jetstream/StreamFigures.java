package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.store.StoreDamage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of a stream.
 *
 * @param consumers the number of consumers visible to clients
 * @param full whether the disk is full
 * @param failed whether a write has failed, so that the stream rejects further writes
 * @param writeError see {@link StreamStore#writeError}
 * @param damage what could not be read, or null
 * @param stalled for how long messages have waited for their commit while none was committed
 */
public record StreamFigures(
        long messages,
        long bytes,
        long firstSequence,
        long lastSequence,
        int consumers,
        boolean full,
        boolean failed,
        @Nullable Throwable writeError,
        @Nullable StoreDamage damage,
        Duration stalled) {
    /** Called on the stream's lane. */
    public static StreamFigures of(StreamConsumers consumers) {
        StreamStore store = consumers.stream().store();
        return new StreamFigures(
                store.messages(),
                store.bytes(),
                store.firstSequence(),
                store.lastSequence(),
                consumers.count(),
                store.isFull(),
                store.hasFailed(),
                store.writeError(),
                store.damage(),
                consumers.stream().stalled());
    }
}
