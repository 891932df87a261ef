package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.listener.jetstream.deadletter.FailureCause;
import java.time.Duration;
import java.time.Instant;

/**
 * What one instance knows of a failed message that it has returned to the server.
 *
 * @param consumerCreated tells its consumer from an earlier one of that name, and from one in another domain
 * @param ackSubject that of its last delivery to the instance
 * @param attempts the failed calls that count against {@code maxAttempts}
 * @param delay how long the server still holds it back; zero if it is due
 */
public record FailedMessage(
        String stream,
        long sequence,
        String subject,
        Instant stored,
        Instant consumerCreated,
        String ackSubject,
        long deliveries,
        int attempts,
        State state,
        FailureCause cause,
        Instant failed,
        Duration delay) {

    /** What the instance does when the message comes again. */
    public enum State {
        /** It calls the method. */
        RETRYING,
        /** It keeps the message, which has used up its attempts. */
        EXHAUSTED,
        /** It keeps the message, because a retry cannot help. */
        TERMINAL,
        /** It tries again to publish the dead letter. */
        AWAITING_DEAD_LETTER
    }

    FailedMessage with(State newState, int newAttempts, Duration newDelay) {
        return new FailedMessage(
                stream,
                sequence,
                subject,
                stored,
                consumerCreated,
                ackSubject,
                deliveries,
                newAttempts,
                newState,
                cause,
                failed,
                newDelay);
    }

    @Override
    public String toString() {
        return "message " + sequence + " of stream '" + stream + "' on '" + subject + "'";
    }
}
