package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.producer.KeyPause;
import dev.natsbroker.spring.client.producer.Producer;
import dev.natsbroker.spring.client.producer.PublishFailure;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.producer.PublishOutcome;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.time.Duration;
import java.util.Objects;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Translates the outcome of a publish into its acknowledgement, or into the exception that applications know.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class PublishFailures {
    private PublishFailures() {}

    /** Returns the acknowledgement, or throws to a caller who thereby learns of the failure. */
    public static PublishAck ackOf(PublishOutcome outcome, StreamMessage message, Producer producer) {
        return switch (outcome) {
            case PublishOutcome.Stored stored -> stored.ack();
            case PublishOutcome.Staged staged -> throw exceptionOf(staged, message, producer);
            case PublishFailure failure -> {
                if (failure.pause() != null) {
                    failure.pause().seen();
                }
                throw exceptionOf(failure, message, producer);
            }
        };
    }

    static RuntimeException exceptionOf(PublishOutcome outcome, StreamMessage message, Producer producer) {
        String subject = message.subject();
        String partitioned = producer.partitions().routes().streamNameOf(subject);
        String what = "Message to '" + subject + "'"
                + (partitioned == null ? "" : " (sent as '" + partitioned + ".<partition>." + subject + "')");
        return switch (outcome) {
            case PublishFailure failure -> exceptionOf(failure, what, message, producer);
            case PublishOutcome.Staged _, PublishOutcome.Stored _ ->
                new JetStreamException(
                        what + " is not stored before its batch is committed; use atomicBatch()", 0, null);
        };
    }

    private static RuntimeException exceptionOf(
            PublishFailure failure, String what, StreamMessage message, Producer producer) {
        String subject = message.subject();
        Exception detail = failure.detail();
        Duration timeout = message.timeouts().total();
        boolean isOutcomeUnknown = failure.verdict() == Verdict.UNKNOWN;
        return switch (failure.cause()) {
            case ERROR ->
                isOutcomeUnknown
                        ? new JetStreamException(
                                what + storedOrNot(true) + ": " + failure.why(), failure.errorCode(), detail)
                        : JetStreamFailures.refused(
                                what + needsOf(message), (JetStreamApiException) Objects.requireNonNull(detail));
            case NO_RESPONDERS -> noStream(what, subject, producer);
            case NO_PARTITION -> new JetStreamException(what + " was not sent: " + failure.why(), 0, null);
            case NO_ANSWER ->
                new NatsTimeoutException(what + " may or may not have been stored: " + failure.why(), detail);
            case NOT_A_STREAM ->
                new JetStreamException(
                        what + " was answered, but not by a stream; another client is subscribed to the subject",
                        0,
                        null);
            // Like the timeout that a denied publish would otherwise end in: it may pass when the permissions are
            // mended.
            case DENIED -> new NatsTimeoutException(what + " was not stored: " + failure.why(), null);
            case NOT_SENT ->
                new NatsTimeoutException(
                        what + " was not sent within " + timeout.toMillis() + " ms: " + failure.why(), null);
            case INTERRUPTED ->
                new NatsTimeoutException(
                        what + storedOrNot(isOutcomeUnknown) + ": " + failure.why(), new InterruptedException());
            case CONNECTION ->
                detail instanceof IllegalStateException state
                        ? Requests.notSent(producer.connection(), subject, state)
                        : new NatsConnectionException(
                                what + storedOrNot(isOutcomeUnknown) + ": " + failure.why(), null);
            case INVALID -> (RuntimeException) Objects.requireNonNull(detail);
            case OVERTAKEN ->
                new JetStreamException(
                        what + storedOrNot(isOutcomeUnknown) + ": " + failure.why()
                                + ". It is not sent again, since a later message has been stored;"
                                + " publish it again if their order does not matter",
                        failure.errorCode(),
                        detail != null || isOutcomeUnknown ? detail : Requests.noResponders(subject, null));
            case BEHIND_FAILURE ->
                new JetStreamException(
                        what + " was not stored: " + failure.why() + remedyFor(failure.pause()), 0, null);
        };
    }

    /** Other servers only call the pattern of its schedule invalid. */
    private static String needsOf(StreamMessage message) {
        Headers headers = message.headers();
        String schedule = headers == null ? null : headers.getFirst(NatsJetStreamConstants.NATS_SCHEDULE_HDR);
        return schedule != null && schedule.startsWith(NatsHeaders.DELAY)
                ? " with a delay, which needs NATS Broker and a stream with allow-message-schedules,"
                : "";
    }

    private static String remedyFor(@Nullable KeyPause pause) {
        return (pause != null && pause.lastsUntilResumed() ? "; call resumeKey, and" : ";")
                + " publish both again, in their order";
    }

    private static String storedOrNot(boolean isOutcomeUnknown) {
        return isOutcomeUnknown ? " may or may not have been stored" : " was not stored";
    }

    private static JetStreamException noStream(String what, String subject, Producer producer) {
        NoRespondersException cause = Requests.noResponders(subject, null);
        if (producer.lacksJetStream()) {
            return JetStreamFailures.notEnabled(what, cause);
        }
        return new JetStreamException(
                what + " was not stored: no stream has this subject, or the stream has no leader for the moment;"
                        + " create a stream, add the subject to one, declare its stream here if that has partitions"
                        + " (on nats-server), or publish again",
                0,
                cause);
    }
}
