package dev.natsbroker.spring.listener.jetstream.outbound;

import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.support.Denials;
import dev.natsbroker.spring.support.SubjectOverlap;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One {@code @SendTo} subject, which may have placeholders. A result is meant for a stream if the application declares one for it, if the server
 * has one or does not say, or if one has stored earlier results. Only otherwise is a subscriber enough. Calls block. Thread-safe.
 */
final class ResultTarget {
    private static final int SUBJECTS_KNOWN_MAX = 1_000;

    /** For a stream in another account or domain, which shows itself only by its answer. */
    private static final Duration FIRST_ANSWER_WAIT = Duration.ofMillis(500);

    private static final Duration NO_ANSWER_WAIT = Duration.ofMillis(1);

    /** Who has taken the results so far. It only ever changes to a later constant. */
    private enum Receiver {
        NOBODY,
        SUBSCRIBERS,
        /** Other values of the placeholders may still be meant for subscribers. */
        LISTED_STREAM,
        /** One that the server does not list for this user. No answer could mean that it has no leader, so all results wait for one. */
        UNLISTED_STREAM
    }

    private final String wildcard;
    private final List<String> declared;
    private final ConfirmedPublisher streams;
    private final SubscriberPublisher subscribers;

    /** Saves a lookup for each message. */
    private final Set<String> withStream = ConcurrentHashMap.newKeySet();

    private final AtomicReference<Receiver> receiver = new AtomicReference<>(Receiver.NOBODY);

    /**
     * Creates a target.
     *
     * @param wildcard the subject with a wildcard for each placeholder
     * @param declared the subjects of the streams that the application declares
     */
    ResultTarget(String wildcard, List<String> declared, JetStreamOptions options, Duration timeout) {
        this.wildcard = wildcard;
        this.declared = declared.stream()
                .filter(subject -> SubjectOverlap.any(subject, List.of(wildcard)))
                .toList();
        this.streams = new ConfirmedPublisher(options, timeout);
        this.subscribers = new SubscriberPublisher(timeout);
    }

    /**
     * Publishes a result.
     *
     * @return the stream's acknowledgement; null if the result is meant for subscribers
     * @throws NatsException if it has not arrived, or that is unknown
     */
    @Nullable
    PublishAck publish(Message source, Result result, String id) {
        Connection connection = source.getConnection();
        String subject = result.subject();
        if (withStream.contains(subject) || receiver.get() == Receiver.UNLISTED_STREAM) {
            return store(source, result, id);
        }
        return switch (SubjectOverlap.any(subject, declared)
                ? ConfirmedPublisher.Lookup.STREAM
                : streams.lookUp(connection, subject)) {
            case STREAM -> storeInListed(source, result, id);
            case NO_ANSWER -> storeInUnlisted(source, result, id);
            case NO_STREAM ->
                isStreamGone(connection) ? store(source, result, id) : sendToSubscribers(connection, result, id);
        };
    }

    private boolean isStreamGone(Connection connection) {
        return receiver.get() == Receiver.LISTED_STREAM
                && declared.isEmpty()
                && streams.lookUp(connection, wildcard) != ConfirmedPublisher.Lookup.STREAM;
    }

    private PublishAck store(Message source, Result result, String id) {
        boolean isRepeat = source.metaData().deliveredCount() > 1;
        return streams.publish(
                source.getConnection(), result.subject(), result.headers(), result.payload(), id, isRepeat);
    }

    private PublishAck storeInListed(Message source, Result result, String id) {
        note(Receiver.LISTED_STREAM);
        remember(result.subject());
        return store(source, result, id);
    }

    private void remember(String subject) {
        if (withStream.size() < SUBJECTS_KNOWN_MAX) {
            withStream.add(subject);
        }
    }

    private PublishAck storeInUnlisted(Message source, Result result, String id) {
        boolean isDenied = Denials.wasRequestDenied(source.getConnection(), "STREAM.NAMES");
        // A server that has answered before will do so again, and subscribers should get no repeats meanwhile.
        if (!isDenied && receiver.get() != Receiver.NOBODY) {
            throw new NatsConnectionException(
                    "The server does not say whether a stream has the subject '" + result.subject() + "'", null);
        }
        PublishAck ack = store(source, result, id);
        remember(result.subject());
        if (isDenied) {
            note(Receiver.UNLISTED_STREAM);
        }
        return ack;
    }

    private @Nullable PublishAck sendToSubscribers(Connection connection, Result result, String id) {
        String subject = result.subject();
        Headers headers = ConfirmedPublisher.withId(connection, subject, result.headers(), result.payload(), id);
        Duration wait = receiver.get() == Receiver.NOBODY ? FIRST_ANSWER_WAIT : NO_ANSWER_WAIT;
        Message answer = subscribers.publish(connection, subject, headers, result.payload(), wait);
        if (answer == null || !isOfStream(answer)) {
            note(Receiver.SUBSCRIBERS);
            return null;
        }
        note(Receiver.UNLISTED_STREAM);
        try {
            return new PublishAck(answer);
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused("Message to '" + subject + "'", e);
        } catch (IOException e) {
            throw JetStreamFailures.unanswered("Message to '" + subject + "'", connection, e);
        }
    }

    private static boolean isOfStream(Message answer) {
        try {
            JsonValue fields = JsonParser.parse(answer.getData());
            return JsonValueUtils.readString(fields, "stream") != null
                    && JsonValueUtils.readLong(fields, "seq") != null;
        } catch (JsonParseException e) {
            return false;
        }
    }

    private void note(Receiver found) {
        receiver.updateAndGet(known -> known.compareTo(found) < 0 ? found : known);
    }
}
