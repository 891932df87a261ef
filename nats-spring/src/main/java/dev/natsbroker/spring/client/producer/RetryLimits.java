package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.client.StreamLookup;
import dev.natsbroker.spring.client.Timeouts;
import dev.natsbroker.spring.client.producer.PublishFailure.Cause;

/** Decides when a message is given up although its timeout has not passed: a stream without a leader looks like a subject without a stream. */
final class RetryLimits {
    /** ADR-22. */
    private static final int RETRIES_ON_A_SINGLE_SERVER = 2;
    /** The last attempt needs time for its answer: a timeout would turn "not stored" into an unknown outcome. */
    private static final long LAST_ATTEMPT = 2 * Retries.PAUSE.toNanos();

    private final PublishQueue.Port port;
    private final Sessions sessions;

    RetryLimits(PublishQueue.Port port, Sessions sessions) {
        this.port = port;
        this.sessions = sessions;
    }

    /** Counts a refusal that concerns the message, and returns whether it is the last. */
    boolean isLastRefusal(PublishFailure refusal, PendingPublish publish, long now) {
        Timeouts timeouts = publish.message().timeouts();
        int refusals = publish.countRefusal();
        boolean hasNoResponders = refusal.cause() == Cause.NO_RESPONDERS;
        if (refusal.cause() == Cause.CONNECTION
                || (hasNoResponders && refusals > RETRIES_ON_A_SINGLE_SERVER && port.mayBeMoving(publish))
                || (timeouts.outlastsOutage() && (!hasNoResponders || mayHaveStream(publish)))) {
            return publish.call().deadline() - now <= LAST_ATTEMPT;
        }
        long left = publish.call().calledAt() + timeouts.withoutStream().toNanos() - now;
        if (hasNoResponders && !port.hasJetStream()) {
            return true;
        }
        return refusals > RETRIES_ON_A_SINGLE_SERVER
                ? !port.isClustered() || left <= LAST_ATTEMPT
                : left <= Retries.PAUSE.toNanos();
    }

    /** Whether the message's subject is known to have no stream, so that it should not take the room of others. */
    boolean hasNoStream(PendingPublish publish) {
        return knowledgeOf(publish) == StreamLookup.Knowledge.NO_STREAM && !port.mayBeMoving(publish);
    }

    /** Whether the time for a subject without a stream is over. */
    boolean hasRunOut(PendingPublish publish, long now) {
        return now - publish.call().calledAt()
                >= publish.message().timeouts().withoutStream().toNanos();
    }

    private boolean mayHaveStream(PendingPublish publish) {
        return switch (knowledgeOf(publish)) {
            case UNKNOWN, STREAM -> true;
            case NO_STREAM -> false;
            case UNDISCLOSED -> sessions.mayHaveBeenAcknowledged(publish.subject());
        };
    }

    private static StreamLookup.Knowledge knowledgeOf(PendingPublish publish) {
        Destination destination = publish.destination();
        return destination == null
                ? StreamLookup.Knowledge.UNKNOWN
                : destination.known().knowledge();
    }
}
