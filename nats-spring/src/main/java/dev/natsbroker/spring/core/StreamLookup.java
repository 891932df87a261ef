package dev.natsbroker.spring.core;

import dev.natsbroker.spring.core.Destination.Knowledge;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Asks which stream has a subject, which a cluster knows even while that stream has no leader. Thread-safe. */
final class StreamLookup {
    private static final String SUBJECT = "$JS.API.STREAM.NAMES";
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int UNAVAILABLE = 503;
    private static final int TOO_MANY_REQUESTS = 429;

    /** {@code stream} is null unless the knowledge is {@link Knowledge#STREAM}. */
    record Answer(Knowledge knowledge, @Nullable String stream) {}

    private static final Answer NONE_YET = new Answer(Knowledge.UNKNOWN, null);
    private static final Answer UNDISCLOSED = new Answer(Knowledge.UNDISCLOSED, null);

    private final Connection connection;
    private final Executor executor;
    private volatile boolean isDenied;

    StreamLookup(Connection connection, Executor executor) {
        this.connection = connection;
        this.executor = executor;
    }

    /** The future does not fail. */
    CompletableFuture<Answer> streamOf(String subject) {
        if (isDenied) {
            return CompletableFuture.completedFuture(UNDISCLOSED);
        }
        byte[] request =
                JsonValueUtils.mapBuilder().put("subject", subject).toJson().getBytes(StandardCharsets.UTF_8);
        try {
            return Requests.requestAsync(connection, SUBJECT, null, request, TIMEOUT, executor)
                    .thenApply(StreamLookup::answerOf)
                    .exceptionally(this::withoutResponse);
        } catch (RuntimeException notSent) {
            return CompletableFuture.completedFuture(NONE_YET);
        }
    }

    private static Answer answerOf(Message response) {
        try {
            JsonValue fields = JsonParser.parse(response.getData());
            JsonValue error = JsonValueUtils.readValue(fields, "error");
            if (error != null) {
                int code = JsonValueUtils.readInteger(error, "code", 0);
                int errorCode = JsonValueUtils.readInteger(error, "err_code", 0);
                boolean isTemporary = code == TOO_MANY_REQUESTS
                        || (code == UNAVAILABLE && !JetStreamFailures.isNotEnabled(errorCode));
                return isTemporary ? NONE_YET : UNDISCLOSED;
            }
            List<String> streams = JsonValueUtils.readStringList(fields, "streams");
            return streams.isEmpty()
                    ? new Answer(Knowledge.NO_STREAM, null)
                    : new Answer(Knowledge.STREAM, streams.get(0));
        } catch (JsonParseException e) {
            return UNDISCLOSED;
        }
    }

    /** A server tells of a missing permission only by an error on the connection; other silence may be an election. */
    private Answer withoutResponse(Throwable failure) {
        String error = connection.getLastError();
        if (error != null && error.contains(SUBJECT)) {
            isDenied = true;
        }
        return isDenied || failure.getCause() instanceof NoRespondersException ? UNDISCLOSED : NONE_YET;
    }
}
