package dev.natsbroker.spring.listener.jetstream.failed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessages;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Joins what the instances know of failed messages with what the server knows. An instance does not learn that a message has since succeeded on
 * another one; the server does not know why a message has failed. Calls block. Thread-safe.
 */
record FailedMessageSearch(
        String consumer, JetStreamOptions options, FailedMessages own, OtherInstances others, NatsClock clock) {
    private static final Duration PENDING_TIMEOUT = Duration.ofSeconds(2);

    Found find(Connection connection, List<String> streams, Question.Kind kind, long sequence)
            throws InterruptedException {
        List<String> warnings = new ArrayList<>();
        Map<String, ConsumerInfo> consumers = consumersOf(connection, streams, warnings);
        List<Question> questions = consumers.entrySet().stream()
                .map(each -> new Question(
                        kind, each.getKey(), each.getValue().getCreationTime().toInstant(), sequence))
                .toList();
        List<FailedMessage> known = new ArrayList<>();
        questions.forEach(question -> known.addAll(question.answerFrom(own, clock)));
        known.addAll(others.ask(connection, questions, clock, warnings::add));

        // A recovery only ends delays, which does no harm to a finished message, so it needs no further permission.
        boolean asksServer = kind != Question.Kind.RENEW_EXHAUSTED
                && !connection.getServerInfo().getGoVersion().startsWith("go");
        List<FailedMessage> messages = new ArrayList<>();
        for (ConsumerInfo info : consumers.values()) {
            NavigableMap<Long, FailedMessage> latest = latestOf(known, info);
            if (asksServer && !latest.isEmpty() && !retainPending(connection, info, latest)) {
                asksServer = false;
                warnings.add("Messages that have just succeeded on another instance may be included, because the"
                        + " server has not answered " + pendingSubjectOf(info)
                        + "; the user must be allowed to publish there");
            }
            messages.addAll(latest.values());
        }
        return new Found(messages, consumers, warnings);
    }

    private Map<String, ConsumerInfo> consumersOf(Connection connection, List<String> streams, List<String> warnings) {
        Map<String, ConsumerInfo> consumers = new LinkedHashMap<>();
        for (String stream : streams) {
            try {
                consumers.put(stream, connection.jetStreamManagement(options).getConsumerInfo(stream, consumer));
            } catch (IOException | JetStreamApiException e) {
                warnings.add("Consumer '" + consumer + "' of stream '" + stream + "' is left out: " + e.getMessage());
            }
        }
        return consumers;
    }

    private static NavigableMap<Long, FailedMessage> latestOf(List<FailedMessage> known, ConsumerInfo info) {
        NavigableMap<Long, FailedMessage> latest = new TreeMap<>();
        for (FailedMessage each : known) {
            if (each.stream().equals(info.getStreamName())
                    && each.sequence() > info.getAckFloor().getStreamSequence()) {
                latest.merge(
                        each.sequence(),
                        each,
                        BinaryOperator.maxBy(Comparator.comparingLong(FailedMessage::deliveries)));
            }
        }
        return latest;
    }

    /** Removes the messages that no longer await an ack; returns false if the server has not told which those are. */
    private boolean retainPending(Connection connection, ConsumerInfo info, NavigableMap<Long, FailedMessage> messages)
            throws InterruptedException {
        Set<Long> pending = new HashSet<>();
        Long from = messages.firstKey();
        while (from != null) {
            JsonValue page = pendingPage(connection, info, from);
            if (page == null) {
                return false;
            }
            for (JsonValue row : JsonValueUtils.listOf(JsonValueUtils.readValue(page, "messages"), each -> each)) {
                if (JsonValueUtils.readString(row, "state", "").matches("delivered|delayed|queued")) {
                    pending.add(JsonValueUtils.readLong(row, "seq", 0));
                }
            }
            long next = JsonValueUtils.readLong(page, "next", 0);
            from = next > from ? messages.ceilingKey(next) : null;
        }
        messages.keySet().retainAll(pending);
        return true;
    }

    private @Nullable JsonValue pendingPage(Connection connection, ConsumerInfo info, long from)
            throws InterruptedException {
        byte[] request = ("{\"from\":" + from + "}").getBytes(UTF_8);
        Message response = connection.request(pendingSubjectOf(info), request, PENDING_TIMEOUT);
        try {
            JsonValue page = response == null ? null : JsonParser.parse(response.getData());
            return page == null || JsonValueUtils.readValue(page, "total") == null ? null : page;
        } catch (JsonParseException e) {
            return null;
        }
    }

    private String pendingSubjectOf(ConsumerInfo info) {
        return options.getPrefix() + "CONSUMER.PENDING." + info.getStreamName() + "." + consumer;
    }
}
