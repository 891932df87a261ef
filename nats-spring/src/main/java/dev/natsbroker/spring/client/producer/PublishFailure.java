package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.ErrorCodes;
import io.nats.client.JetStreamApiException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A publish that has no acknowledgement.
 *
 * @param why the reason, as the end of a sentence about the message
 * @param detail the server's error, or the exception that kept the message from being sent
 * @param pause what keeps the later messages of its key from being stored; null if nothing does
 */
public record PublishFailure(
        Verdict verdict,
        Cause cause,
        String why,
        @Nullable Exception detail,
        @Nullable KeyPause pause) implements PublishOutcome {
    static final PublishFailure NO_RESPONDERS = of(
            Verdict.REFUSED_FOR_NOW,
            Cause.NO_RESPONDERS,
            "no stream has this subject, or the stream has no leader for the moment");
    static final PublishFailure NO_ANSWER = of(Verdict.UNKNOWN, Cause.NO_ANSWER, "it has got no acknowledgement");
    static final PublishFailure NOT_A_STREAM = of(
            Verdict.UNKNOWN,
            Cause.NOT_A_STREAM,
            "it was answered, but not by a stream; another client is subscribed to the subject");
    static final PublishFailure DENIED =
            of(Verdict.REFUSED_FOR_NOW, Cause.DENIED, "the user has no permission to publish to this subject");
    static final PublishFailure BEHIND_FAILURE = of(
            Verdict.REFUSED_FOR_NOW,
            Cause.BEHIND_FAILURE,
            "an earlier message with its key has failed, and it must not overtake that");

    /** Whether the message is stored, and whether it is worth publishing again. */
    public enum Verdict {
        /** It is not stored, and will not be unless somebody changes it or its stream. */
        REFUSED,
        /** It is not stored, but may be if it is published again. */
        REFUSED_FOR_NOW,
        /** It may be stored. Only a message id makes it safe to publish again. */
        UNKNOWN
    }

    /** Who has ended the publish, and why. */
    public enum Cause {
        /** The server has responded with an error. */
        ERROR,
        NO_RESPONDERS,
        NO_ANSWER,
        NOT_A_STREAM,
        /** Its stream is partitioned, and not as the application has declared it, or that is not known. */
        NO_PARTITION,
        DENIED,
        /** It has timed out before it left the application. */
        NOT_SENT,
        /** The connection is closed, or takes no more messages. */
        CONNECTION,
        /** No server could take it. */
        INVALID,
        /** It was not sent again, because a later message has been stored. */
        OVERTAKEN,
        BEHIND_FAILURE,
        INTERRUPTED
    }

    static PublishFailure of(Verdict verdict, Cause cause, String why) {
        return new PublishFailure(verdict, cause, why, null, null);
    }

    static PublishFailure notSent(String why) {
        return of(Verdict.REFUSED_FOR_NOW, Cause.NOT_SENT, why);
    }

    static PublishFailure timedOut(Duration timeout) {
        return of(Verdict.UNKNOWN, Cause.NO_ANSWER, "it had no reply within " + timeout.toMillis() + " ms");
    }

    /** For an error of the server. */
    static PublishFailure of(JetStreamApiException error) {
        int code = error.getApiErrorCode();
        Verdict verdict;
        if (code == ErrorCodes.CLUSTER_NOT_AVAILABLE
                || code == ErrorCodes.DUPLICATE_IN_PROCESS
                || code == ErrorCodes.PRODUCER_FORGOTTEN
                || ErrorCodes.isStoreFailure(error)) {
            verdict = Verdict.UNKNOWN;
        } else if (ErrorCodes.isTemporary(error.getErrorCode(), code)) {
            verdict = Verdict.REFUSED_FOR_NOW;
        } else {
            verdict = Verdict.REFUSED;
        }
        Cause cause = code == ErrorCodes.PRODUCER_FORGOTTEN ? Cause.NO_ANSWER : Cause.ERROR;
        return new PublishFailure(
                verdict, cause, error.getErrorDescription() + " (err_code " + code + ")", error, null);
    }

    /** For an exception with which a message was refused before it was sent. */
    static PublishFailure unsent(RuntimeException e) {
        return e instanceof IllegalStateException
                ? new PublishFailure(Verdict.REFUSED_FOR_NOW, Cause.CONNECTION, String.valueOf(e.getMessage()), e, null)
                : new PublishFailure(Verdict.REFUSED, Cause.INVALID, String.valueOf(e.getMessage()), e, null);
    }

    /** The server's {@code err_code}; 0 if there is none. */
    public int errorCode() {
        return detail instanceof JetStreamApiException error ? error.getApiErrorCode() : 0;
    }

    /** Whether the stream or the connection is unavailable for the moment, so that the producer tries again by itself. */
    boolean isRetriable() {
        return cause == Cause.NO_RESPONDERS
                || cause == Cause.CONNECTION
                || (detail instanceof JetStreamApiException error
                        && ErrorCodes.isBusy(error.getErrorCode(), error.getApiErrorCode()));
    }

    /** Whether the stream has refused the message for the sequence that it expects, which it checks before it looks for a duplicate. */
    boolean isUnmetExpectation() {
        return errorCode() == ErrorCodes.WRONG_LAST_SEQUENCE;
    }

    /** For a message with this unknown outcome that is given up for another reason. */
    PublishFailure andThen(PublishFailure reason) {
        return cause == Cause.NO_ANSWER
                ? new PublishFailure(verdict, cause, why + ", and then " + reason.why, detail, pause)
                : this;
    }

    /** For a message with this last answer, which a later one has overtaken. */
    PublishFailure overtaken() {
        return new PublishFailure(verdict, Cause.OVERTAKEN, why, detail, pause);
    }

    PublishFailure with(@Nullable KeyPause ofKey) {
        return new PublishFailure(verdict, cause, why, detail, ofKey);
    }
}
