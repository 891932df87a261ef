package dev.natsbroker.spring.bucket;

import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.StreamInfo;
import io.nats.client.api.StreamState;
import java.util.List;

/** Estimates what a server sends to a new consumer of a bucket before it waits for flow control. */
final class FirstWindow {
    /** The window, apart from one more message. */
    private static final long BYTES_MAX = 2 << 20;

    private FirstWindow() {}

    static long bytes(StreamInfo stream, ConsumerConfiguration consumer, ValueSizes sizes, long maxPayload) {
        long messages = Math.min(BYTES_MAX, mostMessages(stream, consumer));
        long most = Math.min(stream.getStreamState().getByteCount(), BYTES_MAX + maxPayload);
        return Math.min(
                most,
                consumer.isHeadersOnly()
                        ? Math.min(BYTES_MAX, messages * ValueSizes.ENVELOPE_BYTES)
                        : sizes.bytesOf(messages));
    }

    private static long mostMessages(StreamInfo stream, ConsumerConfiguration consumer) {
        StreamState state = stream.getStreamState();
        long stored = consumer.getDeliverPolicy() == DeliverPolicy.ByStartSequence
                ? Math.max(0, Math.min(state.getMsgCount(), state.getLastSequence() - consumer.getStartSequence() + 1))
                : state.getMsgCount();
        long perKey = consumer.getDeliverPolicy() == DeliverPolicy.LastPerSubject
                ? 1
                : stream.getConfiguration().getMaxMsgsPerSubject();
        List<String> filters = consumer.getFilterSubjects();
        if (perKey <= 0
                || filters == null
                || filters.isEmpty()
                || filters.stream().anyMatch(filter -> filter.contains("*") || filter.contains(">"))) {
            return stored;
        }
        return Math.min(stored, filters.size() * Math.min(perKey, stored));
    }
}
