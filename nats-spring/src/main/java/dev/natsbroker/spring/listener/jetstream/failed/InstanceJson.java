package dev.natsbroker.spring.listener.jetstream.failed;

import static io.nats.client.support.JsonValueUtils.mapBuilder;
import static io.nats.client.support.JsonValueUtils.readLong;
import static io.nats.client.support.JsonValueUtils.readString;

import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import dev.natsbroker.spring.listener.jetstream.deadletter.FailureCause;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils.MapBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;

/**
 * What instances send each other. They can be of different releases, so names must stay. The stream and the consumer are always taken from the
 * subject, which is what the server has checked. Reading throws an unchecked exception for anything malformed.
 */
final class InstanceJson {
    private InstanceJson() {}

    static MapBuilder write(Question question) {
        return mapBuilder()
                .put("kind", question.kind().name())
                .put("consumer_created", question.consumerCreated().toString())
                .put("seq", question.sequence());
    }

    static Question readQuestion(JsonValue fields, String stream) {
        return new Question(
                Question.Kind.valueOf(readString(fields, "kind", "")),
                stream,
                readTime(fields, "consumer_created"),
                readLong(fields, "seq", Question.ALL));
    }

    static MapBuilder write(FailedMessage message) {
        return mapBuilder()
                .put("seq", message.sequence())
                .put("subject", message.subject())
                .put("stored", message.stored().toString())
                .put("consumer_created", message.consumerCreated().toString())
                .put("ack_subject", message.ackSubject())
                .put("deliveries", message.deliveries())
                .put("attempts", message.attempts())
                .put("state", message.state().name())
                .put("type", message.cause().type())
                .put("message", message.cause().message())
                .put("root", message.cause().root())
                .put("failed", message.failed().toString())
                .put("delay_millis", message.delay().toMillis());
    }

    static FailedMessage readMessage(JsonValue fields, String stream, String consumer) {
        long sequence = readLong(fields, "seq", 0);
        return new FailedMessage(
                stream,
                sequence,
                readString(fields, "subject", ""),
                readTime(fields, "stored"),
                readTime(fields, "consumer_created"),
                requireAckSubject(readString(fields, "ack_subject", ""), stream + "." + consumer, sequence),
                readLong(fields, "deliveries", 0),
                Math.toIntExact(readLong(fields, "attempts", 0)),
                FailedMessage.State.valueOf(readString(fields, "state", "")),
                new FailureCause(
                        readString(fields, "type", ""),
                        readString(fields, "message", ""),
                        readString(fields, "root", "")),
                readTime(fields, "failed"),
                Duration.ofMillis(readLong(fields, "delay_millis", 0)));
    }

    static Instant readTime(JsonValue fields, String name) {
        return Instant.parse(readString(fields, name, ""));
    }

    /** An answer must not make the instance that has asked publish anywhere else. */
    private static String requireAckSubject(String subject, String names, long sequence) {
        String token = "[^.\\s*>]+";
        String numbers = Pattern.quote(names) + "\\.\\d+\\." + sequence + "\\.\\d+\\.\\d+\\.\\d+";
        String version2 = token + "\\." + token + "\\." + numbers + "(\\." + token + ")?";
        if (!subject.matches("\\$JS\\.ACK\\.(" + numbers + "|" + version2 + ")")) {
            throw new IllegalArgumentException("'" + subject + "' is no ack subject of message " + sequence);
        }
        return subject;
    }
}
