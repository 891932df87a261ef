package dev.natsbroker.spring.core;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import io.nats.client.support.Status;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Publishes to streams with a request whose reply is the publish acknowledgement, and retries during a leader change. Also interprets the replies to asynchronous publishes. */
final class StreamPublisher {
    /** ADR-22. */
    static final int RETRIES = 2;

    /** {@code err_code} of a leader that was deposed before it knew whether the message is stored. */
    private static final int OUTCOME_UNKNOWN = 10008;

    private static final byte[] REFUSAL_START = "{\"error\"".getBytes(StandardCharsets.US_ASCII);

    private StreamPublisher() {}

    static PublishAck publish(
            Connection connection, String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        return ackOf(request(connection, subject, headers, body, timeout), subject);
    }

    /** Returns the stream's reply. */
    static Message request(
            Connection connection, String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        LeaderWait wait = new LeaderWait(connection, timeout, RETRIES);
        Message inDoubt = null;
        while (true) {
            try {
                Message reply = Requests.request(connection, subject, headers, body, wait.timeLeft());
                if (!asksForAnother(reply, headers) || !wait.awaitRetry()) {
                    return reply;
                }
                inDoubt = reply;
            } catch (NoRespondersException e) {
                if (!wait.awaitRetry()) {
                    if (inDoubt != null) {
                        return inDoubt; // "not stored" may be untrue
                    }
                    throw noStream(connection, subject, e);
                }
            }
        }
    }

    /** Only a message id prevents a retry from being stored twice. A new leader has no state for a batch in progress. */
    private static boolean isRepeatable(@Nullable Headers headers) {
        return headers != null
                && headers.containsKey(NatsJetStreamConstants.MSG_ID_HDR)
                && !headers.containsKey(NatsJetStreamConstants.NATS_BATCH_ID_HDR);
    }

    private static boolean asksForAnother(Message reply, @Nullable Headers headers) {
        if (!isRefusal(reply.getData()) || !isRepeatable(headers)) {
            return false;
        }
        try {
            ackOf(reply, "");
            return false;
        } catch (JetStreamException e) {
            return isInDoubt(e);
        }
    }

    /** A cheap check that avoids parsing acknowledgements twice. */
    private static boolean isRefusal(byte @Nullable [] answer) {
        return answer != null && Arrays.mismatch(answer, REFUSAL_START) == REFUSAL_START.length;
    }

    /** Returns null for any reply but an acknowledgement. */
    static @Nullable RunAck ackIfStored(Message reply) {
        try {
            return reply.isStatusMessage() || isRefusal(reply.getData()) ? null : new RunAck(reply);
        } catch (JetStreamApiException | IOException | RuntimeException e) {
            return null;
        }
    }

    /** Describes a reply that is no acknowledgement. */
    static JetStreamException refusalOf(Connection connection, Message reply, String subject) {
        if (reply.isStatusMessage() && reply.getStatus().getCode() == Status.NO_RESPONDERS_CODE) {
            return noStream(connection, subject, Requests.noResponders(subject, null));
        }
        try {
            ackOf(reply, subject);
            return notByStream(subject, null);
        } catch (JetStreamException e) {
            return e;
        } catch (RuntimeException e) {
            return notByStream(subject, e);
        }
    }

    /** Whether a later attempt may succeed, and cannot store the message twice. */
    static boolean maySendAgain(JetStreamException refusal, @Nullable Headers headers) {
        return isInDoubt(refusal)
                ? isRepeatable(headers)
                : refusal.getCause() instanceof NoRespondersException
                        && !(refusal instanceof JetStreamNotEnabledException);
    }

    static boolean isInDoubt(JetStreamException refusal) {
        return refusal.getErrorCode() == OUTCOME_UNKNOWN;
    }

    /** The failure of a refused message that is not sent again, because a later one has been stored. */
    static JetStreamException overtaken(String subject, JetStreamException refusal) {
        return new JetStreamException(
                "Message to '" + subject + "' " + (isInDoubt(refusal) ? "may not have been" : "was not")
                        + " stored, because its stream had no leader. It is not sent again, since a later message has"
                        + " been stored; publish it again if their order does not matter",
                refusal.getErrorCode(),
                refusal.getCause());
    }

    static PublishAck ackOf(Message reply, String subject) {
        try {
            return new PublishAck(reply);
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused("Message to '" + subject + "'", e);
        } catch (IOException e) {
            throw notByStream(subject, e);
        }
    }

    private static JetStreamException notByStream(String subject, @Nullable Exception cause) {
        return new JetStreamException(
                "Message to '" + subject
                        + "' was answered, but not by a stream; another client is subscribed to the subject",
                0,
                cause);
    }

    static JetStreamException noStream(Connection connection, String subject, NoRespondersException cause) {
        return JetStreamFailures.hasNoJetStream(connection)
                ? JetStreamFailures.notEnabled("Message to '" + subject + "'", cause)
                : noStream(subject, cause);
    }

    static JetStreamException noStream(String subject, NoRespondersException cause) {
        return new JetStreamException(
                "Message to '" + subject
                        + "' was not stored: no stream has this subject, or the stream has no leader for the moment;"
                        + " create a stream, add the subject to one, or publish again",
                0,
                cause);
    }
}
