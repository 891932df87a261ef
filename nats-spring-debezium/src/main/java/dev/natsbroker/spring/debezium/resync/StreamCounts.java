package dev.natsbroker.spring.debezium.resync;

import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.api.StreamState;
import java.time.Duration;
import java.time.Instant;

/**
 * The figures by which a purge of a stream shows. They are stored as JSON, so the names stay.
 *
 * @param removed the messages that it has had, and has no more
 */
public record StreamCounts(long removed, long subjects) {

    public static StreamCounts of(StreamInfo stream) {
        StreamState state = stream.getStreamState();
        return new StreamCounts(state.getLastSequence() - state.getMsgCount(), state.getSubjectCount());
    }

    /** Whether a stream that keeps its rows has lost something since these figures, which its configuration does not explain. */
    public boolean showPurgeOf(StreamInfo stream) {
        StreamConfiguration limits = stream.getConfiguration();
        if (limits.getAllowMessageTtl() || limits.getAllowRollup()) {
            return subjects > 0 && of(stream).subjects == 0;
        }
        return limits.getMaxMsgsPerSubject() > 0 ? of(stream).subjects < subjects : of(stream).removed > removed;
    }

    /** False if its retention or a limit may have removed rows. A resync would then publish them over and over. */
    public static boolean keepsRows(StreamInfo stream, Instant now) {
        StreamConfiguration limits = stream.getConfiguration();
        StreamState state = stream.getStreamState();
        Duration age = Duration.between(stream.getCreateTime().toInstant(), now);
        return limits.getRetentionPolicy() == RetentionPolicy.Limits
                && isFarBelow(age.toMillis(), limits.getMaxAge().toMillis())
                && isFarBelow(state.getByteCount(), limits.getMaxBytes())
                && isFarBelow(state.getMsgCount(), limits.getMaxMsgs());
    }

    private static boolean isFarBelow(long value, long limit) {
        return limit <= 0 || value < limit / 2;
    }
}
