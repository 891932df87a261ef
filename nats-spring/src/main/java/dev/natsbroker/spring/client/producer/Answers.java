package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.producer.PublishFailure.Cause;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.support.SubjectMatcher;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the answers of streams to the messages, to their queues and to the sessions. Owned by a {@link PublishQueue}. */
final class Answers {
    private static final Logger log = LoggerFactory.getLogger(Producer.class);

    private final PublishQueue.Port port;
    private final PublishLedger ledger;
    private final Sessions sessions;
    private final PlainQueues plain;
    private final Patience patience;
    private final SubjectCheck subjectCheck;
    private final SipHash ownKey;

    Answers(
            PublishQueue.Port port,
            PublishLedger ledger,
            Sessions sessions,
            PlainQueues plain,
            Patience patience,
            SipHash ownKey) {
        this.port = port;
        this.ledger = ledger;
        this.sessions = sessions;
        this.plain = plain;
        this.patience = patience;
        this.subjectCheck = new SubjectCheck(port, ledger, sessions);
        this.ownKey = ownKey;
    }

    /** Returns the queues that may now have something to send. */
    Set<StreamQueue> take(Stamp stamp, Reply reply, long now) {
        Set<StreamQueue> changed = new LinkedHashSet<>();
        ProducerSession session = stamp.has(Stamp.OPEN) ? null : sessions.named(stamp.name());
        if (!stamp.isSignedBy(session == null ? ownKey : session.key())) {
            return changed;
        }
        if (session != null) {
            changed.add(session.queue());
        }
        if (reply.outcome() instanceof PublishOutcome.Stored stored) {
            for (Acknowledged each : Acknowledged.by(stamp, stored.ack(), reply, number -> tagOf(session, number))) {
                PendingPublish publish = find(stamp, session, each.number());
                if (publish != null) {
                    acknowledged(publish, each.ack(), reply, now, changed);
                }
            }
            return changed;
        }
        PendingPublish publish = find(stamp, session, stamp.number());
        if (publish != null
                && stamp.equals(publish.stamp())) { // a later attempt may succeed where an earlier one was refused
            changed.add(Objects.requireNonNull(publish.queue()));
            failed(publish, reply.outcome(), now);
        }
        return changed;
    }

    /** Null if the message has its outcome already. */
    private @Nullable PendingPublish find(Stamp beside, @Nullable ProducerSession session, long number) {
        if (session != null) {
            return session.find(number);
        }
        return beside.has(Stamp.OPEN) ? ledger.opening(beside.name()) : ledger.withOrder(number);
    }

    /** A session knows only the last attempts of pending messages. Runs with any other are ignored, and acknowledged again for a repeat. */
    private long tagOf(@Nullable ProducerSession session, long number) {
        if (session == null) {
            return Stamp.plain(number, 0, ownKey).tag();
        }
        PendingPublish publish = session.find(number);
        return publish == null ? 0 : Objects.requireNonNull(publish.stamp()).tag();
    }

    private void acknowledged(PendingPublish publish, PublishAck ack, Reply reply, long now, Set<StreamQueue> changed) {
        StreamQueue queue = Objects.requireNonNull(publish.queue());
        ProducerSession session = queue.session();
        Stamp stamp = publish.stamp();
        if (session == null || !reply.isOrdered()) {
            changed.add(queue);
            plain.stored(publish, ack);
        }
        if (session == null && !reply.isOrdered() && !ack.isDuplicate() && publish.wasSentInDoubt()) {
            port.storedRepeat(ack, Duration.ofNanos(now - publish.call().calledAt()));
        }
        if (session != null && !reply.isOrdered()) {
            lost(session, publish, ack, now);
        }
        queue.answered();
        // A stream that recognizes the producer's own id reports a duplicate, but the application has published only
        // once.
        boolean isOwnRepeat = ack.isDuplicate() && publish.addedId() != null;
        ledger.end(publish, new PublishOutcome.Stored(isOwnRepeat ? reply.ackAsOriginal() : ack), now);
        if (stamp != null && stamp.has(Stamp.OPEN)) {
            opened(publish, reply.session(stamp.name(), ack, now), now, changed);
        }
    }

    /** The stream was created again, or the subject now leads to another one, or to two. */
    private void lost(ProducerSession session, PendingPublish publish, PublishAck ack, long now) {
        session.end();
        if (publish.wasSentInDoubt() && !publish.message().hasId()) {
            log.warn(
                    "Message {} of stream '{}' may be stored twice: it was repeated, and the stream no longer knew its producer, as after a restore",
                    ack.getSeqno(),
                    ack.getStream());
        }
        if (!session.stream().equals(ack.getStream())) {
            sessions.declined(publish.subject(), now);
        }
    }

    private void opened(PendingPublish opening, @Nullable ProducerSession offered, long now, Set<StreamQueue> changed) {
        // A subject that is mapped to another is not among those of its stream.
        if (offered == null || !SubjectMatcher.anyMatches(offered.subjects(), opening.subject())) {
            sessions.declined(opening.subject(), now);
            return;
        }
        List<PendingPublish> waiting = plain.ordered().stream()
                .filter(each ->
                        !each.message().isOfBatch() && SubjectMatcher.anyMatches(offered.subjects(), each.subject()))
                .toList();
        if (waiting.stream().anyMatch(PendingPublish::isInDoubt)) {
            if (opening.isOrdered()) {
                sessions.declined(opening.subject(), now);
            }
            return;
        }
        StreamQueue queue = sessions.add(offered, now).queue();
        for (PendingPublish each : waiting) {
            ledger.dequeue(each, now);
            each.startOver();
            queue.add(each);
        }
        changed.add(queue);
    }

    /** Takes anything but an acknowledgement as the answer to the last attempt. */
    void failed(PendingPublish publish, PublishOutcome answer, long now) {
        StreamQueue queue = Objects.requireNonNull(publish.queue());
        boolean wasUnderWay = publish.isUnderWay();
        queue.endAttempt(publish);
        if (!(answer instanceof PublishFailure failure)) {
            ledger.end(publish, publish.message().isOfBatch() ? answer : PublishFailure.NOT_A_STREAM, now);
        } else if (failure.errorCode() == ErrorCodes.PRODUCER_GAP && queue.session() != null) {
            publish.notStored();
            if (wasUnderWay) {
                goBackFrom(publish, queue, now);
            }
        } else if (publish.isProbe()
                && (!failure.isOutage() || failure.errorCode() == ErrorCodes.DUPLICATE_IN_PROCESS)) {
            queue.answered(); // only an earlier probe can be "in process"
            ledger.end(publish, failureAfterProbe(publish, failure), now);
        } else if (failure.isOutage()) {
            publish.refused(failure);
            if (wasUnderWay) {
                unavailable(publish, queue, failure, now);
            }
        } else {
            refused(publish, queue, failure, now);
        }
    }

    /** The stream lacks the message. An overtaken one stays in doubt, since the stream may have forgotten its id. */
    private static PublishFailure failureAfterProbe(PendingPublish publish, PublishFailure answer) {
        PublishFailure refusal = publish.refusal();
        if (refusal != null && refusal.isUnmetExpectation() && answer.errorCode() == ErrorCodes.WRONG_LAST_MESSAGE_ID) {
            return refusal;
        }
        return publish.failure(PublishFailure.NO_ANSWER).overtaken();
    }

    /** Takes what a queue has under way for lost. */
    void silent(StreamQueue queue, long now) {
        queue.silent(now);
        ProducerSession session = queue.session();
        if (session != null) {
            subjectCheck.begin(session);
        }
    }

    /** If the message is the first, the one that the stream misses has been given up, and there is nothing to wait for. */
    private static void goBackFrom(PendingPublish publish, StreamQueue queue, long now) {
        if (publish.previous == null || queue.isStalled()) {
            queue.restart(now);
        } else {
            queue.pause(now);
        }
    }

    private void refused(PendingPublish publish, StreamQueue queue, PublishFailure failure, long now) {
        publish.refused(failure);
        if (queue.session() != null
                && failure.detail() instanceof JetStreamApiException
                && failure.verdict() != Verdict.UNKNOWN) {
            publish.notStored(); // the stream would have recognized an earlier attempt
        }
        if (failure.errorCode() == ErrorCodes.MESSAGE_TOO_LARGE && publish.addedId() != null && !publish.isInDoubt()) {
            ledger.closeOpening(publish);
            publish.doWithoutId();
            queue.restart(now);
        } else if (failure.isUnmetExpectation() && queue.session() == null && Attempts.canProbe(publish, port)) {
            publish.becomeProbe(); // its own earlier attempt may be why
            queue.restart(now);
        } else {
            queue.answered();
            ledger.giveUp(publish, failure, now);
        }
    }

    /** Only the first message is sent while a stream is unavailable, so its refusals count for those that wait behind it. */
    private void unavailable(PendingPublish publish, StreamQueue queue, PublishFailure refusal, long now) {
        queue.pause(now);
        if (publish.previous != null) {
            return;
        }
        ProducerSession session = queue.session();
        if (session != null && refusal.cause() == Cause.NO_RESPONDERS) {
            subjectCheck.begin(session);
        }
        for (PendingPublish each : queue.toList()) {
            PublishFailure own = each.refusal();
            boolean isConcerned = own != null || each.subject().equals(publish.subject());
            if (isConcerned && patience.endsWith(refusal, each, now) && !each.isUnderWay()) {
                boolean isUnsent = own == null && refusal.verdict() == Verdict.UNKNOWN;
                ledger.giveUp(
                        each,
                        isUnsent ? PublishFailure.notSent(refusal.why()) : Objects.requireNonNullElse(own, refusal),
                        now);
            } else if (each.isInDoubt() && !each.isUnderWay() && !each.isRepeatable()) {
                ledger.giveUp(each, refusal, now);
            }
        }
    }
}
