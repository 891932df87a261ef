package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.PublishAck;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes in a {@link ProducerSession}: each message has a number, by which its stream recognizes repeats and gaps. */
final class SequenceProtocol implements PublishProtocol {
    private static final Logger log = LoggerFactory.getLogger(Producer.class);

    private final ProducerSession session;
    private final Sessions sessions;
    private final PublishLedger ledger;
    private final Attempts attempts;
    private final SubjectCheck subjectCheck;
    /** Takes the messages back when the session ends. */
    private final IdProtocol ids;

    private long lastNumberSent;

    SequenceProtocol(
            ProducerSession session,
            Sessions sessions,
            PublishLedger ledger,
            Attempts attempts,
            SubjectCheck subjectCheck,
            IdProtocol ids) {
        this.session = session;
        this.sessions = sessions;
        this.ledger = ledger;
        this.attempts = attempts;
        this.subjectCheck = subjectCheck;
        this.ids = ids;
    }

    @Override
    public boolean mayBeRetrying(String subject) {
        return session.queue().isRetrying();
    }

    @Override
    public boolean wouldWaitForSession(StreamMessage message, long now) {
        return false;
    }

    @Override
    public boolean keepsOrderBehind(PendingPublish earlier) {
        return session.queue().equals(earlier.queue());
    }

    @Override
    public void add(PendingPublish publish) {
        session.queue().add(publish);
    }

    @Override
    public void removed(PendingPublish publish, StreamQueue queue) {
        session.forget(publish);
    }

    @Override
    public void sendDue(StreamQueue queue, long now) {
        if (!session.isEnding()) {
            attempts.sendDue(queue, now);
        } else if (!queue.hasInFlight()) {
            dissolve(now);
            ids.sendDue(ids.queues().shared(), now);
        }
    }

    /** The messages of an ended session start over. One with an unknown outcome cannot, because nothing would recognize it. */
    private void dissolve(long now) {
        sessions.remove(session);
        for (PendingPublish publish : session.queue().toList()) {
            PublishFailure unknownOutcome = publish.unknownOutcome();
            if (unknownOutcome != null && !publish.message().hasId()) {
                ledger.end(publish, unknownOutcome, now);
            } else {
                ledger.dequeue(publish, now);
                publish.startOver();
                ids.add(publish);
            }
        }
    }

    @Override
    public boolean mayFollow(PendingPublish next, StreamQueue queue) {
        // A stream passes over a number that was given up only for a message that has no pending predecessor.
        long number = session.numberOf(next);
        return number == lastNumberSent + 1
                && number - session.numberOf(Objects.requireNonNull(queue.first())) < Stamp.BEHIND_LIMIT;
    }

    @Override
    public boolean send(PendingPublish publish, StreamQueue queue, long now) {
        Stamp stamp = session.stampFor(publish, Objects.requireNonNull(queue.first()), now);
        lastNumberSent = stamp.number();
        attempts.send(queue, publish, stamp, now);
        return true;
    }

    @Override
    public boolean isRepeatable(PendingPublish publish) {
        return true;
    }

    @Override
    public boolean awaitsAnswers(long nanosSinceRefusal) {
        // They merely spare a message an unknown outcome, so they are awaited only while they keep coming.
        return nanosSinceRefusal < Retries.PAUSE.toNanos();
    }

    @Override
    public SipHash key() {
        return session.key();
    }

    @Override
    public @Nullable PendingPublish find(Stamp stamp, long number) {
        return session.find(number);
    }

    /** A session knows only the last attempts of pending messages. Runs with any other are ignored, and acknowledged again for a repeat. */
    @Override
    public long tagOf(long number) {
        PendingPublish publish = session.find(number);
        return publish == null ? 0 : Objects.requireNonNull(publish.stamp()).tag();
    }

    @Override
    public void stored(PendingPublish publish, PublishAck ack, Reply reply, long now) {
        if (!reply.isOrdered()) {
            ids.queues().stored(publish, ack);
            lost(publish, ack, now);
        }
    }

    /** The stream was created again, or the subject now leads to another one, or to two. */
    private void lost(PendingPublish publish, PublishAck ack, long now) {
        session.end();
        if (publish.isEarlierOutcomeUnknown() && !publish.message().hasId()) {
            log.warn(
                    "Message {} of stream '{}' may be stored twice: it was repeated, and the stream no longer knew its producer, as after a restore",
                    ack.getSeqno(),
                    ack.getStream());
        }
        if (!session.stream().equals(ack.getStream())) {
            sessions.declined(publish.subject(), now);
        }
    }

    @Override
    public boolean handles(PublishFailure error, PendingPublish publish, boolean wasInFlight, long now) {
        if (error.errorCode() != ErrorCodes.PRODUCER_GAP) {
            return false;
        }
        publish.notStored();
        if (wasInFlight) {
            goBackFrom(publish, session.queue(), now);
        }
        return true;
    }

    /** If the message is the first, the one that the stream misses has been given up, and there is nothing to wait for. */
    private static void goBackFrom(PendingPublish publish, StreamQueue queue, long now) {
        if (publish.previous == null || queue.isStalled()) {
            queue.restart(now);
        } else {
            queue.pause(now);
        }
    }

    @Override
    public boolean refused(PendingPublish publish, PublishFailure refusal) {
        if (refusal.detail() instanceof JetStreamApiException && refusal.verdict() != PublishFailure.Verdict.UNKNOWN) {
            publish.notStored(); // the stream would have recognized an earlier attempt
        }
        return false;
    }

    @Override
    public void unanswered() {
        subjectCheck.begin(session);
    }
}
