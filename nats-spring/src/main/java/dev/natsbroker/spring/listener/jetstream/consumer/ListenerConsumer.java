package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.SubjectFilters;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.ReplayPolicy;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a listener declares of its consumer on one stream or partition. The components are those of its settings; null means not declared. */
public record ListenerConsumer(
        String stream,
        @Nullable String consumer,
        boolean isPush,
        AckPolicy ackPolicy,
        List<String> filterSubjects,
        @Nullable DeliverPolicy deliverPolicy,
        @Nullable Long startSequence,
        @Nullable ZonedDateTime startTime,
        @Nullable Duration ackWait,
        @Nullable Integer maxAckPending,
        @Nullable Integer maxDeliver,
        @Nullable Boolean headersOnly,
        @Nullable ReplayPolicy replayPolicy,
        @Nullable String deliverGroup,
        @Nullable String description,
        Provision provision,
        @Nullable Duration inactiveThreshold,
        @Nullable Integer orderByToken,
        boolean orderByKey) {

    /** The durable name, which only an ordered consumer lacks. */
    String name() {
        return Objects.requireNonNull(consumer, "consumer");
    }

    SubjectFilters subjects() {
        return SubjectFilters.of(filterSubjects);
    }

    /** Whether it asks for the order of all messages. */
    boolean isOneAtATime() {
        return !orderByKey && ackPolicy != AckPolicy.None && maxAckPending != null && maxAckPending == 1;
    }

    String describe() {
        return "consumer '" + consumer + "' of stream '" + stream + "'";
    }
}
