package dev.natsbroker.spring.listener.jetstream.outbound;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.Timeouts;
import dev.natsbroker.spring.client.producer.PartitionRouter;
import dev.natsbroker.spring.client.producer.Producer;
import dev.natsbroker.spring.client.producer.Producers;
import dev.natsbroker.spring.client.producer.PublishFailure;
import dev.natsbroker.spring.client.producer.PublishOutcome;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NoRespondersException;
import dev.natsbroker.spring.core.PublishFailures;
import dev.natsbroker.spring.listener.RoundTrips;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Publishes with confirmation: when the call returns, the message has been stored by the stream that captures its subject or, without one, has
 * reached the subscribers. Calls block. Thread-safe.
 */
public final class ConfirmedPublisher {
    private static final int SUBJECTS_KNOWN_MAX = 1_000;

    private final JetStreamOptions options;
    private final Duration timeout;

    /** Caches which subjects a stream captures, to avoid a lookup per message. */
    private final Map<String, Boolean> stored = new ConcurrentHashMap<>();

    public ConfirmedPublisher(JetStreamOptions options, Duration timeout) {
        this.options = options;
        this.timeout = timeout;
    }

    /**
     * Publishes a message.
     *
     * @param messageId the id for deduplication within the stream's duplicate window
     * @param isRepeat whether the message may have been published for an earlier delivery
     * @return the stream's acknowledgement; null if no stream has the subject
     * @throws NatsException if the message was not delivered, or the outcome is unknown
     */
    @Nullable
    public PublishAck publish(
            Connection connection,
            String subject,
            @Nullable Headers headers,
            byte[] payload,
            String messageId,
            boolean isRepeat) {
        Headers all = new Headers(headers);
        all.put(NatsJetStreamConstants.MSG_ID_HDR, messageId);
        OutboundMessage.requireFits(connection, subject, all, payload);
        try {
            if (!isStored(connection, subject)) {
                publishToSubscribers(connection, subject, all, payload);
                return null;
            }
            return publishToStream(
                    connection, new StreamMessage(subject, all, payload, Timeouts.of(timeout), isRepeat));
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused("Publishing to '" + subject + "'", e);
        } catch (IOException e) {
            throw JetStreamFailures.unanswered("Publishing to '" + subject + "'", connection, e);
        } catch (IllegalArgumentException e) {
            throw new NatsException("Message to '" + subject + "' cannot be sent: " + e.getMessage(), e);
        } catch (TimeoutException | IllegalStateException e) {
            throw new NatsConnectionException(
                    "Message to '" + subject + "' was not confirmed by the server within " + timeout, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsConnectionException(
                    "Interrupted before the message to '" + subject + "' was confirmed by the server", e);
        }
    }

    private PublishAck publishToStream(Connection connection, StreamMessage message) {
        String subject = message.subject();
        Producer producer = Producers.of(connection, options);
        PublishOutcome outcome = producer.publish(message);
        if (outcome instanceof PublishFailure failure && failure.errorCode() == ErrorCodes.MESSAGE_TOO_LARGE) {
            throw tooLarge(connection, subject, message.size());
        }
        try {
            return PublishFailures.ackOf(outcome, message, producer);
        } catch (JetStreamException e) {
            if (e.getErrorCode() != 0) {
                throw e;
            }
            // The stream has no leader, or is gone. Neither is the fault of the message, and the next attempt looks
            // again.
            stored.remove(subject);
            throw new NatsConnectionException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The stream's size limit is lower than the server's. */
    private PayloadTooLargeException tooLarge(Connection connection, String subject, long size) {
        try {
            JetStreamManagement jsm = connection.jetStreamManagement(options);
            String partitioned =
                    Producers.of(connection, options).partitions().routes().streamNameOf(subject);
            String stream = streamsOf(jsm, partitioned == null ? subject : partitioned + ".0." + subject)
                    .get(0);
            long limit = jsm.getStreamInfo(stream).getConfiguration().getMaximumMessageSize();
            return new PayloadTooLargeException("Message to '" + subject + "' with its headers", size, limit);
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused("Looking for the limit of the stream at '" + subject + "'", e);
        } catch (IOException e) {
            throw JetStreamFailures.unanswered(
                    "Looking for the limit of the stream at '" + subject + "'", connection, e);
        }
    }

    /** jnats puts the subject into its JSON request as it is, and a message's subject may have any character. */
    private static List<String> streamsOf(JetStreamManagement streams, String subject)
            throws IOException, JetStreamApiException {
        return streams.getStreamNames(subject.replace("\\", "\\\\").replace("\"", "\\\""));
    }

    private boolean isStored(Connection connection, String subject) throws IOException, JetStreamApiException {
        if (stored.containsKey(subject)) {
            return true;
        }
        PartitionRouter partitions = Producers.of(connection, options).partitions();
        boolean found = partitions.routes().streamNameOf(subject) != null
                || !streamsOf(connection.jetStreamManagement(options), subject).isEmpty()
                || partitions.discoverOften(subject);
        if (found && stored.size() < SUBJECTS_KNOWN_MAX) {
            stored.put(subject, true);
        }
        return found;
    }

    /**
     * The server sends "no responders" immediately, and always before it responds to the flush. Both pass through the connection's reader, so
     * that status is in the subscription's queue when the flush returns.
     */
    private void publishToSubscribers(Connection connection, String subject, @Nullable Headers headers, byte[] payload)
            throws TimeoutException, InterruptedException {
        String inbox = connection.createInbox();
        Subscription answers = connection.subscribe(inbox);
        try {
            connection.publish(subject, inbox, headers, payload);
            RoundTrips.flush(connection, timeout);
            Message answer = answers.nextMessage(1);
            boolean refused = answer != null
                    && answer.isStatusMessage()
                    && answer.getStatus().isNoResponders();
            if (refused || connection.getOptions().isNoNoResponders()) {
                throw new NoRespondersException(
                        "There is no receiver for messages on '" + subject
                                + "': no stream and no subscriber; add a stream for it",
                        null);
            }
        } finally {
            answers.unsubscribe();
        }
    }
}
