package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.SenderInfo;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Simulated servers for a model to work on. JSON is written with single quotes. */
public interface FaultyServers {
    /** How the inboxes of a client begin whose permissions deny {@link #SECRET}. */
    String DENIED_INBOX = "_R.denied.";

    /** How the inboxes begin whose payloads have a character for each byte. */
    String BINARY_INBOX = "_R.binary.";

    String SECRET = "jobs.secret";

    /** Refuses a delivery as the connection of that client would. */
    static boolean denies(Message message, DeliveryBatch batch) {
        boolean isDenied =
                new String(message.shownBuffer(), message.shownOffset(), message.shownLength(), StandardCharsets.UTF_8)
                                .equals(SECRET)
                        && new String(
                                        message.subjectBuffer(),
                                        message.subjectOffset(),
                                        message.subjectLength(),
                                        StandardCharsets.UTF_8)
                                .startsWith(DENIED_INBOX);
        if (isDenied) {
            batch.denied();
        }
        return isDenied;
    }

    /** The payload of a message, as its inbox takes it. */
    static String payloadOf(Message message) {
        String inbox = new String(
                message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), StandardCharsets.UTF_8);
        return new String(
                message.buffer(),
                message.bodyOffset() + message.headersLength(),
                message.bodyLength() - message.headersLength(),
                inbox.startsWith(BINARY_INBOX) ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8);
    }

    /** An answer or a delivery. */
    record Answer(String reply, String headers, String payload) {
        JsonNode json() {
            return GoJson.tree((payload.startsWith("{") ? payload : "{}").getBytes(StandardCharsets.UTF_8));
        }

        boolean isSuccess() {
            return payload.startsWith("{") && !payload.contains("\"error\"");
        }
    }

    /** The sender of a request that needs permissions; null for any other. */
    static @Nullable MessageSender senderOf(String account, String body) {
        return body.contains(Extensions.DEAD_LETTER) || body.contains("unverified")
                ? () -> new SenderInfo(Instant.EPOCH, "", 1, "nats", account, null, null, null, null, 0, null, null)
                : null;
    }

    /** Sends a request, and does not wait. */
    void ask(String subject, List<String> headers, String body, Consumer<Answer> answers);

    /** The same with a reply subject of the caller's choice, below {@code _R}. */
    void publish(String subject, String reply, List<String> headers, String body, Consumer<Answer> answers);

    /** Sends bytes as a request. */
    void send(String subject, byte[] payload, Consumer<Answer> answers);

    /** Lets them work for a while. */
    void run(Duration time);

    /** Their virtual time. */
    long nanoTime();

    /** Changes with each fault that may bring back the deliveries in flight. */
    long faults();

    /** Runs {@code action} again and again while faults happen, also to the named streams; then heals the servers. */
    void withFaults(int steps, List<String> streams, Runnable action);

    /** For a consumer with this ack wait. */
    default DeliveryCheck deliveryCheck(Duration ackWait) {
        return new DeliveryCheck(ackWait, this::nanoTime, this::faults);
    }

    default void ask(String subject, String body, Consumer<Answer> answers) {
        ask(subject, List.of(), body, answers);
    }

    /** Repeats a request until it succeeds. */
    default JsonNode insist(String subject, String body) {
        return insist(subject, body, Answer::isSuccess).json();
    }

    /** Repeats a request until an answer is as wanted. */
    default Answer insist(String subject, String body, Predicate<Answer> isWanted) {
        return insist(subject, List.of(), body, isWanted);
    }

    /** The same with headers. */
    default Answer insist(String subject, List<String> headers, String body, Predicate<Answer> isWanted) {
        List<Answer> answers = new ArrayList<>();
        for (int tick = 0; tick < 6_000; tick++) {
            if (tick % 300 == 0) {
                ask(subject, headers, body, answers::add);
            }
            run(Duration.ofMillis(10));
            Optional<Answer> wanted = answers.stream().filter(isWanted).findFirst();
            if (wanted.isPresent()) {
                return wanted.get();
            }
        }
        throw new AssertionError("No fitting answer to " + subject + ": " + answers);
    }
}
