package dev.natsbroker.spring.listener.jetstream.deadletter;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.listener.jetstream.outbound.ConfirmedPublisher;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import dev.natsbroker.spring.support.SubjectOverlap;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.StreamInfo;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Stores the dead letters of one subject. Calls block. Thread-safe. */
public final class DeadLetterSender {
    private static final Logger log = OneLineLogger.of(DeadLetterSender.class);

    private final String template;
    private final ConfirmedPublisher publisher;
    private final JetStreamOptions options;
    private volatile @Nullable String domain;

    /** @param template the subject, with placeholders */
    public DeadLetterSender(String template, JetStreamOptions options, Duration timeout) {
        this.template = template;
        this.options = options;
        this.publisher = new ConfirmedPublisher(options, timeout);
    }

    /**
     * Publishes a dead letter and waits until it is stored. It is split into parts if it exceeds the size limit of the server or the
     * stream. Idempotent within the duplicate window of the dead letter stream.
     *
     * @throws NatsException if the dead letter was not stored, or the outcome is unknown
     */
    public void publish(Connection connection, DeadLetter letter) {
        String subject = letter.subject(template);
        publishWithin(Long.MAX_VALUE, connection, subject, letter.from(domainOf(connection, letter.stream())));
    }

    /** The domain that has the stream, which a prefix does not tell; empty if it has no name, or does not respond. */
    private String domainOf(Connection connection, String stream) {
        String known = domain;
        if (known == null) {
            try {
                known = domainOf(connection.jetStreamManagement(options).getStreamInfo(stream));
                domain = known;
            } catch (IOException | JetStreamApiException | IllegalStateException e) {
                log.debug("The dead letter names no domain, because stream '{}' did not tell it", stream, e);
                return "";
            }
        }
        return known;
    }

    public static String domainOf(StreamInfo stream) {
        return JsonValueUtils.readString(stream.getJv(), "domain", "");
    }

    /**
     * Prevents an endless loop of dead letters back to the listener.
     *
     * @throws JetStreamException if the listener consumes the dead letter subject
     */
    public void requireOutside(StreamInfo stream, @Nullable String consumer, List<String> filters, String listener) {
        String name = String.valueOf(stream.getConfiguration().getName());
        String named = template.replace("{stream}", name).replace("{consumer}", String.valueOf(consumer));
        List<String> taken = stream.getConfiguration().getSubjects();
        List<String> received = filters.isEmpty() ? taken : filters;
        boolean comeBack = received.stream()
                .map(subject -> named.replace("{subject}", subject))
                .anyMatch(letters -> SubjectOverlap.any(letters, taken) && SubjectOverlap.any(letters, received));
        if (comeBack) {
            throw new JetStreamException(
                    "Dead letter subject '" + template + "' of listener '" + listener + "' is among the subjects "
                            + received + " that it receives from stream '" + name
                            + "': use a subject outside, or filter subjects for the listener."
                            + " A listener of dead letters turns the default subject off with deadLetter = \"none\"",
                    0,
                    null);
        }
    }

    /** Publishes in messages of at most {@code limit} bytes, or smaller ones if the server reports a lower limit. */
    private void publishWithin(long limit, Connection connection, String subject, DeadLetter letter) {
        try {

            for (DeadLetterPart part : DeadLetterPart.of(letter, limit)) {
                publisher.publish(connection, subject, part.headers(), part.payload(), part.id(), false);
            }

        } catch (PayloadTooLargeException e) {
            if (e.getLimit() >= limit) {
                throw e;
            }
            log.warn("Dead letter for {} is too large for one message: {}", letter, e.getMessage());
            publishWithin(e.getLimit(), connection, subject, letter);
        }
    }
}
