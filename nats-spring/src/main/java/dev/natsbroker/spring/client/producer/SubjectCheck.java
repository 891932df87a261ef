package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.StreamLookup.Answer;
import java.util.Iterator;

/**
 * Finds out whether a session's stream, which does not answer its first message, still has that message's subject. If the stream was deleted or
 * has given the subject up, the message would hold up all others until its timeout. Owned by a {@link PublishQueue}.
 */
final class SubjectCheck {
    private static final int OTHER_SUBJECTS_MAX = 8;

    private final PublishQueue.Port port;
    private final PublishLedger ledger;
    private final Sessions sessions;

    SubjectCheck(PublishQueue.Port port, PublishLedger ledger, Sessions sessions) {
        this.port = port;
        this.ledger = ledger;
        this.sessions = sessions;
    }

    void begin(ProducerSession session) {
        PendingPublish first = session.queue().first();
        if (first == null || !session.beginLookup()) {
            return;
        }
        String subject = first.subject();
        port.lookUp(subject, (answer, now) -> {
            session.endLookup();
            if (isElsewhere(answer, session) && !endIfOutcomesAreKnown(session, subject, now)) {
                lookForStream(
                        session,
                        subject,
                        session.subjects().stream().limit(OTHER_SUBJECTS_MAX).iterator());
            }
        });
    }

    private static boolean isElsewhere(Answer answer, ProducerSession session) {
        return answer.stream() == null
                ? answer.equals(Answer.NO_STREAM)
                : !session.stream().equals(answer.stream());
    }

    /** Only the session can settle an unknown outcome. */
    private boolean endIfOutcomesAreKnown(ProducerSession session, String subject, long now) {
        if (session.queue().toList().stream().anyMatch(PendingPublish::isOutcomeUnknown)) {
            return false;
        }
        session.end();
        if (session.hasDomain()) {
            sessions.hasHadStream(subject, now);
        }
        return true;
    }

    /** The lookup may have been answered in another domain. It is believed if it finds the stream by another of its subjects. */
    private void lookForStream(ProducerSession session, String givenUp, Iterator<String> others) {
        if (!others.hasNext()) {
            return;
        }
        port.lookUp(others.next(), (answer, now) -> {
            if (!session.stream().equals(answer.stream())) {
                lookForStream(session, givenUp, others);
                return;
            }
            session.queue().toList().stream()
                    .filter(publish -> publish.subject().equals(givenUp))
                    .forEach(publish -> ledger.giveUp(publish, PublishFailure.NO_RESPONDERS, now));
            endIfOutcomesAreKnown(session, givenUp, now);
        });
    }
}
