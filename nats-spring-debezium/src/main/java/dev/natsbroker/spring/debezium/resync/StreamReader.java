package dev.natsbroker.spring.debezium.resync;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.core.JetStreamOperations;
import io.nats.client.Message;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the subjects and the last messages of streams. It asks their leaders, several requests at a time and page by page: jnats would ask any replica,
 * wait for each answer, and hold all subjects at once. Thread-safe; calls block.
 */
public final class StreamReader {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Subjects that expire move the others forward, so a page begins within the one before it. */
    private static final int OVERLAP = 100;

    /**
     * Sorted subjects.
     *
     * @param end the offset behind them
     * @param last the highest subject so far
     */
    public record Page(List<String> subjects, long end, String last, boolean isFinal) {
        public static final Page BEFORE_FIRST = new Page(List.of(), 0, "", false);
    }

    private final JetStreamOperations jetStream;
    private final JsonMapper json;

    public StreamReader(JetStreamOperations jetStream, JsonMapper json) {
        this.jetStream = jetStream;
        this.json = json;
    }

    public Page subjects(String stream, String filter, Page previous) {
        for (long overlap = OVERLAP; ; overlap *= 2) {
            long offset = Math.max(0, previous.end() - overlap);
            JsonNode info = request("STREAM.INFO." + stream, Map.of("subjects_filter", filter, "offset", offset))
                    .get();
            if (info.has("cluster") && !info.path("cluster").has("leader")) {
                throw leaderless(stream);
            }
            NavigableSet<String> found =
                    new TreeSet<>(info.at("/state/subjects").propertyNames());
            if (offset == 0 || found.floor(previous.last()) != null) {
                List<String> subjects = List.copyOf(found.tailSet(previous.last(), false));
                long end = offset + found.size();
                return new Page(
                        subjects,
                        end,
                        subjects.isEmpty() ? previous.last() : found.last(),
                        end >= info.path("total").asLong(0));
            }
        }
    }

    /** Asks for the last message on a subject, in the first of the streams that has one. The result waits for the answer. */
    public Supplier<Optional<StoredRow>> last(List<String> streams, String subject) {
        if (streams.isEmpty()) {
            return Optional::empty;
        }
        Supplier<JsonNode> answer = request("STREAM.MSG.GET." + streams.get(0), Map.of("last_by_subj", subject));
        return () -> answer.get()
                .optional("message")
                .map(message -> rowOf(streams.get(0), message))
                .filter(row -> row.header("Nats-Marker-Reason") == null) // it stands for messages that have expired
                .or(() -> last(streams.subList(1, streams.size()), subject).get());
    }

    /** The first message on a subject after this sequence. */
    public Optional<StoredRow> next(String stream, String subject, long sequence) {
        return request("STREAM.MSG.GET." + stream, Map.of("next_by_subj", subject, "seq", sequence + 1))
                .get()
                .optional("message")
                .map(message -> rowOf(stream, message));
    }

    private StoredRow rowOf(String stream, JsonNode message) {
        return new StoredRow(
                stream,
                message.path("seq").asLong(),
                Instant.parse(message.path("time").asString()),
                new String(decode(message.path("hdrs")), StandardCharsets.UTF_8),
                envelopeIn(decode(message.path("data"))));
    }

    private static byte[] decode(JsonNode base64) {
        return Base64.getDecoder().decode(base64.asString(""));
    }

    private JsonNode envelopeIn(byte[] payload) {
        try {
            return json.readTree(payload);
        } catch (JacksonException e) {
            return json.missingNode(); // of another publisher
        }
    }

    private Supplier<JsonNode> request(String api, Map<String, ?> body) {
        CompletableFuture<Message> reply = jetStream.execute(connection -> connection.requestWithTimeout(
                JetStreamApi.optionsOf(connection).getPrefix() + api, json.writeValueAsBytes(body), TIMEOUT));
        return () -> answerIn(reply, api);
    }

    private JsonNode answerIn(CompletableFuture<Message> reply, String api) {
        try {
            JsonNode answer = json.readTree(reply.join().getData());
            boolean isAnswered = answer.has("error")
                    ? answer.at("/error/err_code").asInt(0) == ErrorCodes.NO_MESSAGE
                    : answer.has("type");
            if (!isAnswered) {
                throw new NatsException("The request " + api + " was refused: " + answer.path("error"));
            }
            return answer;
        } catch (CancellationException | CompletionException e) {
            throw new NatsException(
                    "The request " + api
                            + " got no answer; the stream needs a leader, and the NATS user the permission for it",
                    e);
        }
    }

    public static NatsException leaderless(String stream) {
        return new NatsException("Stream '" + stream + "' has no leader");
    }
}
