package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the consumers that mirrors and sources request: where acknowledgements remove messages, they must outlive the connection, so the
 * consumer becomes a durable one that acknowledges through flow control.
 */
final class SourcingConsumers {
    private SourcingConsumers() {}

    /** Whether the request is a mirror's or source's request for its own consumer. */
    static boolean isOne(ConsumerConfig requested) {
        return requested.direct() && requested.sourcing() && !requested.name().isEmpty();
    }

    /** Whether a source restarts with its existing consumer. */
    static boolean startsAgain(ConsumerConfig config) {
        return config.sourcing() && config.isDurable();
    }

    /** The configuration of the consumer to create, with a unique name in a stream with limits retention. */
    static ConsumerConfig of(ConsumerConfig requested, RetentionPolicy retention, Nuid names) {
        if (retention == RetentionPolicy.LIMITS) {
            return requested.toBuilder()
                    .name(requested.name() + '-' + names.nextConsumerName())
                    .build();
        }
        return requested.toBuilder()
                .direct(false)
                .durableName(requested.name())
                .ackPolicy(AckPolicy.FLOW_CONTROL)
                .ackWaitNanos(0)
                .maxDeliver(0)
                .inactiveThresholdNanos(0)
                .build();
    }

    /** The configuration for an existing consumer, whose start position does not change. */
    static ConsumerConfig keepStart(ConsumerConfig config, @Nullable ConsumerEntry existing) {
        return existing == null || !startsAgain(config)
                ? config
                : config.toBuilder()
                        .deliverPolicy(existing.config().deliverPolicy())
                        .optStartSeq(existing.config().optStartSeq())
                        .optStartTime(existing.config().optStartTime())
                        .build();
    }
}
