package dev.natsbroker.spring.client;

import dev.natsbroker.spring.support.Denials;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Asks which stream has a subject, which a cluster knows even while that stream has no leader. Thread-safe. */
public final class StreamLookup {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** What is known of a subject's stream. */
    public enum Knowledge {
        /** Nothing: it may be any stream. */
        UNKNOWN,
        /** Its name is known. */
        STREAM,
        /** There is none in this account and domain. */
        NO_STREAM,
        /** The server does not tell this client, or cannot know. */
        UNDISCLOSED
    }

    /** {@code stream} is null unless the knowledge is {@link Knowledge#STREAM}. */
    public record Answer(Knowledge knowledge, @Nullable String stream) {
        public static final Answer UNKNOWN = new Answer(Knowledge.UNKNOWN, null);
        public static final Answer NO_STREAM = new Answer(Knowledge.NO_STREAM, null);
        public static final Answer UNDISCLOSED = new Answer(Knowledge.UNDISCLOSED, null);

        public static Answer of(String stream) {
            return new Answer(Knowledge.STREAM, stream);
        }
    }

    private final Connection connection;
    private final String api;
    /** A domain that the application has named exists, so if nobody responds, its link is down. */
    private final boolean isOtherDomain;

    private volatile boolean isDenied;

    public StreamLookup(Connection connection, JetStreamOptions options) {
        this.connection = connection;
        this.api = options.getPrefix() + "STREAM.NAMES";
        this.isOtherDomain = !options.isDefaultPrefix();
    }

    /** The future does not fail, and completes on any thread. */
    public CompletableFuture<Answer> streamOf(String subject) {
        if (isDenied) {
            return CompletableFuture.completedFuture(Answer.UNDISCLOSED);
        }
        byte[] request =
                JsonValueUtils.mapBuilder().put("subject", subject).toJson().getBytes(StandardCharsets.UTF_8);
        try {
            return connection
                    .requestWithTimeout(api, request, TIMEOUT)
                    .orTimeout(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                    .handle((response, failure) -> failure == null ? answerOf(response) : withoutResponse(failure))
                    .exceptionally(unreadable -> Answer.UNDISCLOSED);
        } catch (RuntimeException notSent) {
            return CompletableFuture.completedFuture(Answer.UNKNOWN);
        }
    }

    private static Answer answerOf(Message response) {
        JsonValue fields = JsonParser.parseUnchecked(response.getData());
        JsonValue error = JsonValueUtils.readValue(fields, "error");
        if (error != null) {
            int status = JsonValueUtils.readInteger(error, "code", 0);
            int code = JsonValueUtils.readInteger(error, "err_code", 0);
            return ErrorCodes.isTemporary(status, code) ? Answer.UNKNOWN : Answer.UNDISCLOSED;
        }
        List<String> streams = JsonValueUtils.readStringList(fields, "streams");
        return streams.isEmpty() ? Answer.NO_STREAM : Answer.of(streams.get(0));
    }

    /** A server tells of a missing permission only by an error on the connection; other silence may be an election. */
    private Answer withoutResponse(Throwable failure) {
        if (api.equals(Denials.publishSubjectIn(connection.getLastError()))) {
            isDenied = true;
        }
        boolean hasNoResponders =
                !(failure instanceof TimeoutException) && connection.getStatus() == Connection.Status.CONNECTED;
        return isDenied || (hasNoResponders && !isOtherDomain) ? Answer.UNDISCLOSED : Answer.UNKNOWN;
    }
}
