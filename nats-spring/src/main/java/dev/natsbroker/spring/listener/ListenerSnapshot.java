package dev.natsbroker.spring.listener;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a listener's state and statistics. Counters start at the creation of its container.
 *
 * @param id the listener's id
 * @param kind {@code core}, {@code jetstream}, {@code kv} or {@code service}
 * @param connection name of its connection
 * @param sources its message sources: subjects as declared, or a stream and a consumer, or a bucket
 * @param state its lifecycle state
 * @param paused whether it is paused
 * @param received messages received
 * @param processed messages whose handler succeeded
 * @param failed messages whose handler failed, or that could not be converted to its arguments
 * @param inFlight messages being handled now
 * @param dropped messages that were dropped because the listener was too slow
 * @param lag messages pending for the listener, null if unknown; for a JetStream listener, those that are undelivered or unacknowledged
 * @param lagAge age of the oldest message pending for a JetStream listener; zero if there is none, null if unknown
 * @param problem why the listener cannot consume although it should; null if it can, or is paused or stopped
 * @since 0.1.0
 */
public record ListenerSnapshot(
        String id,
        String kind,
        String connection,
        List<String> sources,
        ListenerState state,
        boolean paused,
        long received,
        long processed,
        long failed,
        long inFlight,
        long dropped,
        @Nullable Long lag,
        @Nullable Duration lagAge,
        @Nullable String problem) {}
