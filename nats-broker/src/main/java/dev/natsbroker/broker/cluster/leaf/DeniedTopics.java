package dev.natsbroker.broker.cluster.leaf;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps devices going whose streams are behind a leaf node connection that denies some topics. They write and read in order, so a message that was
 * just dropped would hold up those of all other topics.
 */
final class DeniedTopics {
    private static final byte[] SESSIONS = bytes("$MQTT.sub.*");
    private static final byte[] RESPONSES = bytes("$MQTT.JSA.>");
    private static final byte[] STORED_SUBJECT = bytes("Nats-Subject:");
    private static final List<String> POSITION =
            List.of("Nats-Subject", "Nats-Sequence", "Nats-Last-Sequence", "Nats-Num-Pending");
    private static final byte[] NOTHING = {};

    /** No filter matches its topic. */
    private static final byte[] UNWANTED = bytes("$MQTT.msgs.$MQTT.denied");

    private static final byte[] REFUSAL = bytes(
            "{\"error\":{\"code\":403,\"err_code\":10077,\"description\":\"the leaf node connection to the stream denies this topic\"}}");

    private DeniedTopics() {}

    /** The response to a message that {@code direction} has stopped; null unless it was to be stored for a denied topic. */
    static @Nullable Message refusalOf(Message write, Permissions direction) {
        return write.hasReply()
                        && direction.deniesTopic(write.subjectBuffer(), write.subjectOffset(), write.subjectLength())
                        && Subjects.matches(
                                RESPONSES,
                                0,
                                RESPONSES.length,
                                write.buffer(),
                                write.replyOffset(),
                                write.replyLength())
                ? new OutboundMessage()
                        .to(write.buffer(), write.replyOffset(), write.replyLength())
                        .body(NOTHING, REFUSAL)
                        .view()
                : null;
    }

    /** Whether it goes to the only reader of a consumer, for which nothing needs to be withheld. */
    static boolean isForSession(Message message, boolean isForGroup) {
        return !isForGroup && isTo(SESSIONS, message);
    }

    /** The message itself; or if it is a stored one of a denied topic, an empty one that its reader skips. */
    static Message emptiedIfDenied(Message message, QueueNames queues, LeafRules rules) {
        if (!rules.out().hasSubscribeDeny()) {
            return message;
        }
        if (isForSession(message, queues.count() > 0) && rules.withholds(message, null)) {
            return addressed(message)
                    .shownAs(UNWANTED, 0, UNWANTED.length)
                    .reply(message.buffer(), message.replyOffset(), message.replyLength())
                    .body(NOTHING, NOTHING)
                    .view();
        }
        String retained = message.headersLength() > 0 && isTo(RESPONSES, message)
                ? HeaderLines.value(message, STORED_SUBJECT)
                : null;
        byte[] subject = retained == null ? NOTHING : bytes(retained);
        return rules.out().deniesTopic(subject, 0, subject.length)
                ? addressed(message).body(positionOf(message), NOTHING).view()
                : message;
    }

    private static byte[] positionOf(Message retained) {
        return bytes(POSITION.stream()
                .map(name -> HeaderLines.line(
                        name, Objects.requireNonNullElse(HeaderLines.value(retained, bytes(name + ':')), "0")))
                .collect(Collectors.joining("", "NATS/1.0\r\n", "\r\n")));
    }

    private static OutboundMessage addressed(Message like) {
        return new OutboundMessage().to(like.subjectBuffer(), like.subjectOffset(), like.subjectLength());
    }

    private static boolean isTo(byte[] filter, Message message) {
        return Subjects.matches(
                filter, 0, filter.length, message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
