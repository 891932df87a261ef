package dev.natsbroker.spring.client;

import dev.natsbroker.spring.NatsScheduler;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.PublishAck;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns of a message that was repeated later than its stream remembers ids, and may therefore be stored twice. A stream is asked for its
 * duplicate window only when that first matters. Thread-safe.
 */
public final class DuplicateWindows {
    private final Connection connection;
    private final JetStreamOptions options;
    private final NatsScheduler scheduler;
    private final Map<String, CompletableFuture<Optional<Duration>>> windows = new ConcurrentHashMap<>();
    private final ThrottledWarning warning = new ThrottledWarning();

    public DuplicateWindows(Connection connection, JetStreamOptions options, NatsScheduler scheduler) {
        this.connection = connection;
        this.options = options;
        this.scheduler = scheduler;
    }

    /** For a message that was stored {@code age} after its call, when an earlier attempt may have been stored too. Does not block. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing in it fails
    public void check(PublishAck ack, Duration age) {
        windows.computeIfAbsent(
                        ack.getStream(), stream -> CompletableFuture.supplyAsync(() -> windowOf(stream), scheduler))
                .thenAccept(known -> known.filter(window -> window.compareTo(age) < 0)
                        .ifPresent(window -> warning.warn(() -> describe(ack, age, window), scheduler)));
    }

    /** Empty if the stream does not tell. */
    private Optional<Duration> windowOf(String stream) {
        try {
            return Optional.ofNullable(connection
                    .jetStreamManagement(options)
                    .getStreamInfo(stream)
                    .getConfiguration()
                    .getDuplicateWindow());
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            return Optional.empty();
        }
    }

    private static String describe(PublishAck ack, Duration age, Duration window) {
        return "Message " + ack.getSeqno() + " of stream '" + ack.getStream()
                + "' may be stored twice: it was repeated after "
                + age.toMillis() + " ms, and the stream remembers ids for " + window.toMillis()
                + " ms. Raise its duplicate window to the delivery timeout";
    }
}
