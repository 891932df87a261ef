package dev.natsbroker.app.migrate;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.stream.message.MessageCopy;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads an old stream by pipelined message gets. A consumer would be faster, but takes messages out of work queues and interest streams, and
 * its headers reach us parsed. Not thread-safe.
 */
final class MessageReader {

    private static final int REQUESTS_MAX = 256;

    /** Far below the 64 MiB at which a server closes a slow consumer. */
    private static final int BYTES_IN_FLIGHT = 2 << 20;

    /** The messages up to the sequence {@code last}, and their size. */
    record Batch(List<MessageCopy> messages, long bytes, long last) {}

    private final ApiClient api;
    private final String request;
    private int width = 1;

    MessageReader(ApiClient api, String stream) {
        this.api = api;
        this.request = "STREAM.MSG.GET." + stream;
    }

    /** The next messages after a sequence, up to {@code end} at most. */
    Batch read(long after, long end) {
        return ApiClient.retrying(() -> readOnce(after, end));
    }

    private Batch readOnce(long after, long end) {
        List<Supplier<JsonNode>> responses = LongStream.rangeClosed(after + 1, Math.min(after + width, end))
                .mapToObj(sequence -> api.send(
                        request, ApiClient.object().put("seq", sequence).put("next_by_subj", ">")))
                .toList();
        width = 1; // if the responses are too much for the connection
        List<MessageCopy> messages = new ArrayList<>();
        long reached = after;
        long bytes = 0;
        while (reached - after < responses.size() && bytes < BYTES_IN_FLIGHT) {
            MessageCopy message = messageOf(responses.get((int) (reached - after)));
            if (message == null || message.sequence() > end) {
                reached = end;
            } else {
                messages.add(message);
                reached = message.sequence();
                bytes += message.subject().length() + message.headers().length + message.payload().length;
            }
        }
        width = widthAfter(messages.size(), bytes);
        return new Batch(messages, bytes, reached);
    }

    /** All requests within a gap return the same message, so a sparse stream gets few at a time. */
    private static int widthAfter(long messages, long bytes) {
        long fitting = BYTES_IN_FLIGHT * messages / Math.max(1, bytes);
        return (int) Math.max(1, Math.min(REQUESTS_MAX, Math.min(4 * messages, fitting)));
    }

    private static @Nullable MessageCopy messageOf(Supplier<JsonNode> response) {
        try {
            JsonNode message = response.get().path("message");
            return new MessageCopy(
                    message.path("subject").asString(),
                    message.path("seq").asLong(),
                    Base64.getDecoder().decode(message.path("hdrs").asString("")),
                    Base64.getDecoder().decode(message.path("data").asString("")),
                    StreamDetails.nanosOf(message.path("time")));
        } catch (MigrationException e) {
            if (e.is(JetStreamError.NO_MESSAGE_FOUND)) {
                return null;
            }
            throw e;
        }
    }
}
