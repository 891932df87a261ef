package dev.natsbroker.spring.listener.jetstream;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a JetStream listener's state, and its counters since it was created.
 *
 * @param stream name of the stream
 * @param consumer name of the consumer; null for an ordered one
 * @param consuming whether it has its consumer and receives messages from it
 * @param received deliveries received, redeliveries included
 * @param acked acknowledged, by the container or the handler
 * @param nacked negatively acknowledged, for redelivery
 * @param terminated terminated, never to be redelivered; dead letters included
 * @param deadLettered published to the dead letter subject
 * @param failed times that a handler failed
 * @param inFlight received and neither handled nor returned to the server
 * @param lag messages that are undelivered or unacknowledged, as the server has just reported; -1 if not known
 * @param lastFailure why the listener is not consuming; null if it is, or has not tried
 * @param misplaced deliveries of messages that were in the wrong partition
 * @param partitions the lag of each partition by its name, -1 where it is not known; empty for a stream without partitions
 * @since 0.1.0
 */
public record JetStreamListenerState(
        String stream,
        @Nullable String consumer,
        boolean consuming,
        long received,
        long acked,
        long nacked,
        long terminated,
        long deadLettered,
        long failed,
        int inFlight,
        long lag,
        @Nullable String lastFailure,
        long misplaced,
        Map<String, Long> partitions) {}
