package dev.natsbroker.broker.jetstream.stream.check;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.stream.core.MessageIds;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;

/** The rejection reasons in message traces, worded as by nats-server, where some differ from those in the acknowledgement. */
public final class TraceErrors {
    private TraceErrors() {}

    /** The reason for the message that {@code checks} has just rejected. */
    public static String textOf(PublishChecks checks, IncomingMessage incoming, MessageIds ids, long lastSequence) {
        ApiError error = checks.error();
        if (error.is(JetStreamError.STREAM_WRONG_LAST_SEQUENCE)) {
            return wrongSequence(checks, incoming, lastSequence);
        }
        if (error.is(JetStreamError.STREAM_WRONG_LAST_MSG_ID)) {
            return "last msgid mismatch: " + Subjects.quote(incoming.headers().text(PublishHeader.EXPECTED_LAST_MSG_ID))
                    + " vs " + Subjects.quote(ids.last());
        }
        if (isAny(error, JetStreamError.STREAM_MESSAGE_EXCEEDS_MAXIMUM, JetStreamError.STREAM_HEADER_EXCEEDS_MAXIMUM)) {
            return "maximum payload exceeded";
        }
        if (error.is(JetStreamError.MESSAGE_TTL_DISABLED)) {
            return "message TTL disabled";
        }
        boolean lacksCode = isAny(
                error,
                JetStreamError.STREAM_NOT_MATCH,
                JetStreamError.STREAM_ROLLUP_FAILED,
                JetStreamError.STREAM_STORE_FAILED);
        return lacksCode ? error.description() : error.toString();
    }

    /** Whether the trace includes the subject despite the error: it does if only a limit or the TTL caused it. */
    public static boolean showsSubject(ApiError error) {
        return isAny(
                error,
                JetStreamError.ACCOUNT_RESOURCES_EXCEEDED,
                JetStreamError.NO_LIMITS,
                JetStreamError.MESSAGE_TTL_INVALID,
                JetStreamError.STREAM_STORE_FAILED);
    }

    private static String wrongSequence(PublishChecks checks, IncomingMessage incoming, long lastSequence) {
        PublishHeaders headers = incoming.headers();
        if (headers.hasValue(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE)) {
            long expected = headers.number(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE);
            long last = checks.lastOfExpectedSubject(incoming);
            if (expected != last) {
                return "last sequence by subject mismatch: " + Long.toUnsignedString(expected) + " vs " + last;
            }
        }
        return "last sequence mismatch: " + Long.toUnsignedString(headers.number(PublishHeader.EXPECTED_LAST_SEQUENCE))
                + " vs " + lastSequence;
    }

    private static boolean isAny(ApiError error, JetStreamError... kinds) {
        return Arrays.stream(kinds).anyMatch(error::is);
    }
}
