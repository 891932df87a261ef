package dev.natsbroker.spring.listener.jetstream.failed;

import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import dev.natsbroker.spring.listener.jetstream.consumer.DeadLetterSubject;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetter;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterSender;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamInfo;
import io.nats.client.support.JsonValue;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The two ways to end the messages that were found. Each checks all their streams first, so that a refusal changes nothing, and returns what to
 * send to the ack subject of a message. Calls block.
 */
record Terminations(Connection connection, ConsumerSettings consumer, ListenerSettings settings, Found found) {

    /** @throws IllegalArgumentException if it would delete messages and may not, or would end others too */
    Function<FailedMessage, String> skips(boolean mayDelete) {
        for (String stream : checkedStreams()) {
            RetentionPolicy retention = infoOf(stream).getConfiguration().getRetentionPolicy();
            if (retention != RetentionPolicy.Limits && !mayDelete) {
                throw new IllegalArgumentException("Stream '" + stream + "' has "
                        + retention.name().toLowerCase(Locale.ROOT) + " retention, so a skip deletes the message"
                        + (retention == RetentionPolicy.Interest ? " once no other consumer needs it" : "")
                        + ". Make a dead letter instead, or confirm with \"delete\": true");
            }
        }
        return message -> withoutServerLetter(message, "skipped by an operator");
    }

    /**
     * The function stores the dead letter, unless the server does that.
     *
     * @param subject null for that of the server or the listener
     * @throws IllegalArgumentException if there is none, or it would end other messages too
     */
    Function<FailedMessage, String> deadLetters(@Nullable String subject) {
        String template = subject == null ? settings.deadLetterSubject() : subject;
        DeadLetterSender sender = template == null
                ? null
                : new DeadLetterSender(template, settings.jetStreamOptions(), settings.confirmTimeout());
        Set<String> byServer = new HashSet<>();
        for (String stream : checkedStreams()) {
            if (subject == null && DeadLetterSubject.of(consumerOf(stream)) != null) {
                byServer.add(stream);
            } else if (sender == null) {
                throw new IllegalArgumentException("Listener '" + settings.id() + "' has no dead letter subject."
                        + " Name one that a stream captures, as in \"subject\": \"dead.{stream}.{consumer}\"");
            } else {
                sender.requireOutside(infoOf(stream), consumer.consumer(), consumer.filterSubjects(), settings.id());
            }
        }
        return message -> {
            if (byServer.contains(message.stream())) {
                return "+TERM " + message.cause().termReason();
            }
            Objects.requireNonNull(sender).publish(connection, letterOf(message));
            // By the first words, the server accepts the dead letter in a redrive.
            return withoutServerLetter(
                    message, "dead letter: " + message.cause().root());
        };
    }

    private List<String> checkedStreams() {
        List<String> streams =
                found.messages().stream().map(FailedMessage::stream).distinct().toList();
        for (String stream : streams) {
            if (consumerOf(stream).getConsumerConfiguration().getAckPolicy() == AckPolicy.All) {
                throw new IllegalArgumentException("The " + consumer.on(stream).describe() + " has the ack policy all,"
                        + " so ending one message would end all earlier ones. That needs the policy explicit");
            }
        }
        return streams;
    }

    private ConsumerInfo consumerOf(String stream) {
        return Objects.requireNonNull(found.consumers().get(stream));
    }

    private String withoutServerLetter(FailedMessage message, String reason) {
        return DeadLetterSubject.of(consumerOf(message.stream())) == null
                ? "+TERM " + reason
                : "+TERM "
                        + new JsonValue(Map.of("dead_letter", JsonValue.FALSE, "message", new JsonValue(reason)))
                                .toJson();
    }

    private StreamInfo infoOf(String stream) {
        String what = "The request for stream '" + stream + "'";
        try {
            return connection.jetStreamManagement(settings.jetStreamOptions()).getStreamInfo(stream);
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused(what, e);
        } catch (IOException e) {
            throw JetStreamFailures.unanswered(what, connection, e);
        }
    }

    private DeadLetter letterOf(FailedMessage message) {
        try {
            MessageInfo stored = connection
                    .jetStreamManagement(settings.jetStreamOptions())
                    .getMessage(message.stream(), message.sequence());
            String name = consumerOf(message.stream()).getName();
            return DeadLetter.ofStored(stored, message.stream(), name, message.deliveries(), message.cause());
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused("The request for " + message, e);
        } catch (IOException e) {
            throw new JetStreamException(
                    "The server has not returned " + message + "; the user must be allowed to publish to "
                            + settings.jetStreamOptions().getPrefix() + "STREAM.MSG.GET." + message.stream()
                            + " and DIRECT.GET." + message.stream(),
                    0,
                    e);
        }
    }
}
