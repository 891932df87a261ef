package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.listener.jetstream.outbound.ConfirmedPublisher;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import dev.natsbroker.spring.support.SubjectOverlap;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.StreamInfo;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes messages that could not be processed, with headers that describe the failure. Calls block. Thread-safe.
 *
 * @since 0.2.0
 */
public final class DeadLetterPublisher {
    private static final Logger log = LoggerFactory.getLogger(DeadLetterPublisher.class);

    private final String template;
    private final ConfirmedPublisher publisher;
    private final JetStreamOptions options;
    private volatile @Nullable String domain;

    /**
     * Creates a publisher.
     *
     * @param template subject of dead letters, in which {@code {stream}}, {@code {consumer}} and {@code {subject}} are replaced
     * @param options API prefix or domain
     * @param timeout maximum time to wait for a dead letter to be confirmed
     */
    public DeadLetterPublisher(String template, JetStreamOptions options, Duration timeout) {
        this.template = template;
        this.options = options;
        this.publisher = new ConfirmedPublisher(options, timeout);
    }

    /**
     * Publishes a stream message as a dead letter. When this returns, a stream has stored it and the original may be terminated.
     *
     * @param cause why the message could not be processed
     * @throws NatsException if the dead letter was not stored, or the outcome is unknown
     */
    public void publish(Message message, Throwable cause) {
        publish(message.getConnection(), DeadLetter.of(message, cause));
    }

    /**
     * Publishes a dead letter and waits until it is stored. It is split into parts if it exceeds the size limit of the server or the
     * stream. Idempotent within the duplicate window of the dead letter stream.
     *
     * @throws NatsException if the dead letter was not stored, or the outcome is unknown
     */
    void publish(Connection connection, DeadLetter letter) {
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

    static String domainOf(StreamInfo stream) {
        return JsonValueUtils.readString(stream.getJv(), "domain", "");
    }

    /**
     * Prevents an endless loop of dead letters back to the listener.
     *
     * @throws JetStreamException if the listener consumes the dead letter subject
     */
    void requireOutside(StreamInfo stream, ConsumerSettings consumer, String listener) {
        String named = template.replace("{stream}", consumer.stream())
                .replace("{consumer}", String.valueOf(consumer.consumer()));
        List<String> taken = stream.getConfiguration().getSubjects();
        List<String> received = consumer.filterSubjects().isEmpty() ? taken : consumer.filterSubjects();
        boolean comeBack = received.stream()
                .map(subject -> named.replace("{subject}", subject))
                .anyMatch(letters -> SubjectOverlap.any(letters, taken) && SubjectOverlap.any(letters, received));
        if (comeBack) {
            throw new JetStreamException(
                    "Dead letter subject '" + template + "' of listener '" + listener + "' is among the subjects "
                            + received + " that it receives from stream '" + consumer.stream()
                            + "': use a subject outside, or filter subjects for the listener",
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
