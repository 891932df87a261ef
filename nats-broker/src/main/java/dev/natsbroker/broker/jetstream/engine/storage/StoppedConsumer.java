package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.MissedMessages;
import dev.natsbroker.broker.jetstream.info.SequenceInfo;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.json.GoTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A stopped consumer.
 *
 * @param definition its definition
 * @param state its delivery and ack state
 * @param store where it logs its changes
 */
public record StoppedConsumer(ConsumerDefinition definition, ConsumerState state, ConsumerStore store) {
    /** The consumer info as a replica knows it. Only the leader has pull requests and counts pending messages. Called on the stream's lane. */
    public ConsumerInfo info(String stream, ClusterInfo servers, Instant now) {
        ConsumerConfig config = definition.config();
        Instant pauseUntil = config.pauseUntil();
        long pauseNanos = pauseUntil == null || !pauseUntil.isAfter(now)
                ? 0
                : TimeUnit.NANOSECONDS.convert(Duration.between(now, pauseUntil));
        List<MissedMessages> missed = MissedMessages.of(state.missed());
        return new ConsumerInfo(
                stream,
                definition.name(),
                definition.created(),
                config,
                new SequenceInfo(state.deliveredConsumer(), state.deliveredStream(), timeOf(state.lastDeliveryNanos())),
                new SequenceInfo(state.floorConsumer(), state.floorStream(), timeOf(state.lastAckNanos())),
                state.pending().pendingCount() - state.pending().deferredCount(),
                config.maxDeliver() == 1 ? 0 : state.pending().redeliveredCount(),
                0,
                0,
                servers,
                false,
                pauseNanos > 0,
                pauseNanos,
                now,
                List.of(),
                state.pending().deferredCount(),
                state.isExtended() ? state.extended().failures().size() : 0,
                0,
                "",
                0,
                MissedMessages.totalOf(missed),
                missed,
                Map.of());
    }

    private static @Nullable Instant timeOf(long epochNanos) {
        return epochNanos == 0 ? null : GoTime.ofEpochNanos(epochNanos);
    }
}
