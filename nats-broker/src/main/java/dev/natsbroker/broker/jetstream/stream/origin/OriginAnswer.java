package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.Unsigned;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The relevant fields of an origin's response to a mirror's or source's consumer request. */
record OriginAnswer(
        @JsonName("error") ApiError failure,
        @JsonName("name") String consumer,
        Config config,
        Delivered delivered,
        @Unsigned long numPending,
        @JsonName("ts") @Nullable Instant time) {

    record Config(
            String deliverSubject,
            String ackPolicy,
            @JsonName("idle_heartbeat") long idleHeartbeatNanos,
            boolean direct,
            boolean sourcing) {}

    record Delivered(@Unsigned long consumerSeq, @Unsigned long streamSeq) {}

    /** Parses a response; null if it is malformed. */
    static @Nullable OriginAnswer parse(byte[] json) {
        try {
            return GoJson.read(json, OriginAnswer.class);
        } catch (GoJsonException e) {
            return null;
        }
    }

    /** Why there is no consumer, or null if there is one. */
    @Nullable
    ApiError error() {
        return failure.code() == 0 && failure.errCode() == 0 ? null : failure;
    }

    boolean rejectsApiLevel() {
        return failure.is(JetStreamError.REQUIRED_API_LEVEL) || failure.is(JetStreamError.INVALID_JSON);
    }

    /** Such a server does not make the consumer's name unique, so it takes the next request under that name for an update. */
    boolean ignoresSourcing() {
        return (config.direct && !config.sourcing)
                || failure.description().matches("(start sequence|start time|deliver policy) can not be updated");
    }

    /** Whether it names a consumer. */
    boolean isComplete() {
        return !consumer.isEmpty();
    }

    /** Whether the origin's clock has not passed this timestamp. Older servers do not state their time. */
    boolean isNotAfter(long nanos) {
        return time != null && !time.isAfter(Instant.ofEpochSecond(0, nanos));
    }

    String deliverSubject() {
        return config.deliverSubject;
    }

    /** The silence after which the consumer counts as lost: three heartbeats, of which none is longer than a minute. */
    long stalledNanos() {
        long heartbeat = Math.clamp(config.idleHeartbeatNanos, 0, TimeUnit.MINUTES.toNanos(1));
        return Math.max(OriginRequest.STALLED_NANOS, 3 * heartbeat);
    }

    boolean acknowledgesByFlow() {
        return config.ackPolicy.equals("flow_control");
    }

    /** The origin's sequence just before the first message to be delivered; 0 if deliveries have overtaken the response. */
    long deliveredSequence() {
        return delivered.consumerSeq > 0 ? 0 : delivered.streamSeq;
    }
}
