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
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.core.PublishFailures;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.Denials;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Publishes a message that a stream must store: when the call returns, the stream has acknowledged it. Calls block. Thread-safe. */
public final class ConfirmedPublisher {
    /** A subscriber in the place of a stream never answers, and each attempt keeps a worker from its other messages. */
    private static final Duration TIMEOUT_WITHOUT_STREAM = Duration.ofMillis(500);

    private final JetStreamOptions options;
    private final Duration timeout;

    /** A request that the user may not send ends only with its timeout. */
    private final JetStreamOptions lookups;

    private volatile boolean wasUnanswered;

    public ConfirmedPublisher(JetStreamOptions options, Duration timeout) {
        this.options = options;
        this.lookups = JetStreamOptions.builder(options).requestTimeout(timeout).build();
        this.timeout = timeout;
    }

    /**
     * Publishes a message.
     *
     * @param messageId the id for deduplication within the stream's duplicate window
     * @param isRepeat whether the message may have been published for an earlier delivery
     * @throws NatsException if the message was not stored, or the outcome is unknown
     */
    public PublishAck publish(
            Connection connection,
            String subject,
            @Nullable Headers headers,
            byte[] payload,
            String messageId,
            boolean isRepeat) {
        Headers all = withId(connection, subject, headers, payload, messageId);
        Duration limit = wasUnanswered && hasNoStream(connection, subject)
                ? Collections.min(List.of(timeout, TIMEOUT_WITHOUT_STREAM))
                : timeout;
        try {
            PublishAck ack =
                    publishToStream(connection, new StreamMessage(subject, all, payload, Timeouts.of(limit), isRepeat));
            wasUnanswered = false;
            return ack;
        } catch (NatsTimeoutException e) {
            wasUnanswered = true;
            throw new NatsTimeoutException(
                    e.getMessage() + ". A stream must have this subject; a subscriber does not count", e);
        } catch (IllegalArgumentException e) {
            throw new NatsException("Message to '" + subject + "' cannot be sent: " + e.getMessage(), e);
        } catch (IllegalStateException e) {
            throw new NatsConnectionException("Message to '" + subject + "' was not sent: " + e.getMessage(), e);
        }
    }

    /** @throws PayloadTooLargeException if the server would not take the message */
    static Headers withId(
            Connection connection, String subject, @Nullable Headers headers, byte[] payload, String messageId) {
        Headers all = new Headers(headers);
        all.put(NatsJetStreamConstants.MSG_ID_HDR, messageId);
        OutboundMessage.requireFits(connection, subject, all, payload);
        return all;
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
            // The stream has no leader, is gone, or has partitions to discover. None is the fault of the message.
            wasUnanswered = true;
            throw new NatsConnectionException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The stream's size limit is lower than the server's. */
    private PayloadTooLargeException tooLarge(Connection connection, String subject, long size) {
        OptionalLong limit = limitOf(connection, subject);
        String what = "Message to '" + subject + "' with its headers";
        return limit.isPresent()
                ? new PayloadTooLargeException(what, size, limit.getAsLong())
                : new PayloadTooLargeException(
                        what + ", whose stream does not tell its limit, so that half is assumed,", size, size / 2);
    }

    private OptionalLong limitOf(Connection connection, String subject) {
        try {
            JetStreamManagement jsm = connection.jetStreamManagement(lookups);
            String partitioned =
                    Producers.of(connection, options).partitions().routes().streamNameOf(subject);
            List<String> streams =
                    partitioned == null ? streamsOf(jsm, subject) : List.of(Partitioning.streamOf(partitioned, 0));
            return streams.isEmpty()
                    ? OptionalLong.empty()
                    : OptionalLong.of(
                            jsm.getStreamInfo(streams.get(0)).getConfiguration().getMaximumMessageSize());
        } catch (IOException | JetStreamApiException e) {
            return OptionalLong.empty();
        }
    }

    /** jnats puts the subject into its JSON request as it is, and a message's subject may have any character. */
    private static List<String> streamsOf(JetStreamManagement streams, String subject)
            throws IOException, JetStreamApiException {
        return streams.getStreamNames(subject.replace("\\", "\\\\").replace("\"", "\\\""));
    }

    /** Whether the server says so. It does not know the streams of other accounts and domains. */
    private boolean hasNoStream(Connection connection, String subject) {
        if (Denials.wasRequestDenied(connection, "STREAM.NAMES")) {
            return false;
        }
        try {
            PartitionRouter partitions = Producers.of(connection, options).partitions();
            boolean isFound = partitions.routes().streamNameOf(subject) != null
                    || !streamsOf(connection.jetStreamManagement(lookups), subject)
                            .isEmpty()
                    || partitions.discoverOften(subject);
            return !isFound;
        } catch (IOException | JetStreamApiException | IllegalStateException e) {
            return false;
        }
    }
}
