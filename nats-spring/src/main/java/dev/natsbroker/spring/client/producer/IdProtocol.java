package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.support.SubjectMatcher;
import io.nats.client.NUID;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Publishes to streams that store whatever arrives. A message gets an id, by which they recognize a repeat, and the producer keeps the order. The
 * first message to a subject also asks its stream for a {@link ProducerSession}.
 */
final class IdProtocol implements PublishProtocol {
    /** More than a header block with only an id has besides the id. */
    private static final int ID_FRAMING = 32;
    /** More than an added id and the expectation of a probe take. */
    private static final int PROBE_HEADERS = 160;

    private final PublishQueue.Port port;
    private final PublishLedger ledger;
    private final Sessions sessions;
    private final Attempts attempts;
    private final SipHash ownKey;
    private final PlainQueues plain;
    private final String idPrefix = NUID.nextGlobal() + "-";

    IdProtocol(PublishQueue.Port port, PublishLedger ledger, Sessions sessions, Attempts attempts, SipHash ownKey) {
        this.port = port;
        this.ledger = ledger;
        this.sessions = sessions;
        this.attempts = attempts;
        this.ownKey = ownKey;
        this.plain = new PlainQueues(port, sessions, this);
    }

    PlainQueues queues() {
        return plain;
    }

    /** The protocol for a new message: this one, unless its stream has a session. */
    PublishProtocol protocolFor(StreamMessage message, long now) {
        return protocolOf(message.isOfBatch() ? null : sessions.forSubject(message.subject(), now));
    }

    /** The protocol that has made a stamp, if that is genuine. */
    PublishProtocol protocolFor(Stamp stamp) {
        return protocolOf(stamp.has(Stamp.OPEN) ? null : sessions.named(stamp.name()));
    }

    private PublishProtocol protocolOf(@Nullable ProducerSession session) {
        return session == null ? this : session.queue().protocol();
    }

    @Override
    public boolean mayBeRetrying(String subject) {
        return plain.mayBeRetrying(subject);
    }

    @Override
    public boolean wouldWaitForSession(StreamMessage message, long now) {
        PendingPublish first = plain.shared().first();
        return first != null
                && !plain.needsSorting()
                && port.isConnected()
                && (first.isOpening() || wouldOpen(message, now));
    }

    @Override
    public boolean keepsOrderBehind(PendingPublish earlier) {
        return false;
    }

    @Override
    public void add(PendingPublish publish) {
        plain.add(publish);
    }

    @Override
    public void removed(PendingPublish publish, StreamQueue queue) {
        plain.removed(publish, queue);
    }

    @Override
    public void sendDue(StreamQueue queue, long now) {
        if (plain.needsSorting()) {
            plain.sort(now).forEach(sorted -> sendIfItsTurn(sorted, now));
        }
        sendIfItsTurn(queue, now);
        sendIfItsTurn(plain.shared(), now);
    }

    private void sendIfItsTurn(StreamQueue queue, long now) {
        if (plain.maySend(queue)) {
            attempts.sendDue(queue, now);
        }
    }

    @Override
    public boolean mayFollow(PendingPublish next, StreamQueue queue) {
        // Only the producer can keep a key's messages in order, by sending one at a time.
        return !Objects.requireNonNull(queue.first()).isOpening() && !queue.holdsKeyOf(next);
    }

    @Override
    public boolean send(PendingPublish publish, StreamQueue queue, long now) {
        PlainQueues.Place place = publish.attempts() == 0 ? PlainQueues.Place.IN_ORDER : plain.placeOf(publish);
        if (place == PlainQueues.Place.UNCLEAR) {
            queue.pause(now);
            return false;
        }
        if (place == PlainQueues.Place.OVERTAKEN && canProbe(publish)) {
            publish.becomeProbe();
        } else if (place == PlainQueues.Place.OVERTAKEN) {
            PublishFailure last =
                    Objects.requireNonNullElseGet(publish.unknownOutcome(), () -> attempts.timeoutOf(publish));
            ledger.end(publish, last.verdict() == Verdict.REFUSED ? last : last.overtaken(), now);
            return true;
        }
        boolean opens = publish.stamp() == null ? wouldOpen(publish.message(), now) : publish.isOpening();
        if (opens && publish.previous != null) {
            return false; // a session cannot begin while its stream may still get messages without one
        }
        if (publish.needsId()) {
            addIdIfItFits(publish);
        }
        queue.holdKeyOf(publish);
        attempts.send(
                queue,
                publish,
                opens ? opening(publish) : Stamp.plain(publish.order(), publish.nextAttempt(), ownKey),
                now);
        return true;
    }

    /** A cluster of nats-server blocks the id of a refused probe for the duplicate window, and the application may want to use its own again. */
    private boolean canProbe(PendingPublish publish) {
        return publish.isOutcomeUnknown()
                && (publish.addedId() != null || !port.isClustered())
                && (long) publish.message().size() + PROBE_HEADERS <= port.maxPayload();
    }

    private boolean wouldOpen(StreamMessage message, long now) {
        return !message.isOfBatch() && sessions.isWorthAsking(message.subject(), now);
    }

    private void addIdIfItFits(PendingPublish publish) {
        String id = idPrefix + publish.order();
        if ((long) publish.message().size() + id.length() + ID_FRAMING <= port.maxPayload()) {
            publish.addedId(id);
        } else {
            publish.doWithoutId();
        }
    }

    /** The name must not be guessed, or another client could open the session first. */
    private Stamp opening(PendingPublish publish) {
        long name = ownKey.of(publish.order(), -1) & Stamp.MASK;
        int flags = Stamp.OPEN
                | Stamp.STRICT
                | (publish.isOutcomeUnknown() ? Stamp.REPEAT : 0)
                | (publish.addedId() != null ? Stamp.FALLBACK_ID : 0);
        ledger.opens(name, publish);
        return Stamp.signed(name, 1, 0, flags, publish.nextAttempt(), ownKey);
    }

    /** The protocol that succeeds this one for a stream that offers a session. */
    PublishProtocol successorFor(ProducerSession session) {
        return new SequenceProtocol(
                session, sessions, ledger, attempts, new SubjectCheck(port, ledger, sessions), this);
    }

    /** Takes the answer to a request for a session, and moves the waiting messages to one that it offers. */
    void opened(PendingPublish opening, @Nullable ProducerSession offered, long now, Set<StreamQueue> changed) {
        // A subject that is mapped to another is not among those of its stream.
        if (offered == null || !SubjectMatcher.anyMatches(offered.subjects(), opening.subject())) {
            sessions.declined(opening.subject(), now);
            return;
        }
        List<PendingPublish> waiting = plain.ordered().stream()
                .filter(each ->
                        !each.message().isOfBatch() && SubjectMatcher.anyMatches(offered.subjects(), each.subject()))
                .toList();
        if (waiting.stream().anyMatch(PendingPublish::isOutcomeUnknown)) {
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

    @Override
    public boolean isRepeatable(PendingPublish publish) {
        return publish.addedId() != null
                || (publish.message().hasId() && !publish.message().isOfBatch());
    }

    @Override
    public boolean awaitsAnswers(long nanosSinceRefusal) {
        return true; // only they can tell whether a later message has been stored
    }

    @Override
    public SipHash key() {
        return ownKey;
    }

    @Override
    public @Nullable PendingPublish find(Stamp stamp, long number) {
        return stamp.has(Stamp.OPEN) ? ledger.opening(stamp.name()) : ledger.withOrder(number);
    }

    @Override
    public long tagOf(long number) {
        return Stamp.plain(number, 0, ownKey).tag();
    }

    @Override
    public void stored(PendingPublish publish, PublishAck ack, Reply reply, long now) {
        plain.stored(publish, ack);
        if (!reply.isOrdered() && !ack.isDuplicate() && publish.isEarlierOutcomeUnknown()) {
            port.storedRepeat(ack, Duration.ofNanos(now - publish.call().calledAt()));
        }
    }

    @Override
    public boolean handles(PublishFailure error, PendingPublish publish, boolean wasInFlight, long now) {
        // Only an earlier probe can be "in process".
        boolean endsProbe =
                publish.isProbe() && (!error.isRetriable() || error.errorCode() == ErrorCodes.DUPLICATE_IN_PROCESS);
        if (endsProbe) {
            Objects.requireNonNull(publish.queue()).answered();
            ledger.end(publish, failureAfterProbe(publish, error), now);
        }
        return endsProbe;
    }

    /** The stream lacks the message. The outcome of an overtaken one stays unknown, since the stream may have forgotten its id. */
    private static PublishFailure failureAfterProbe(PendingPublish publish, PublishFailure answer) {
        PublishFailure refusal = publish.refusal();
        if (refusal != null
                && refusal.isUnmetExpectation()
                && (answer.errorCode() == ErrorCodes.WRONG_LAST_MESSAGE_ID
                        || answer.errorCode() == ErrorCodes.ROLLUP_FAILED)) {
            return refusal;
        }
        return publish.failure(PublishFailure.NO_ANSWER).overtaken();
    }

    @Override
    public boolean refused(PendingPublish publish, PublishFailure refusal) {
        if (refusal.errorCode() == ErrorCodes.MESSAGE_TOO_LARGE
                && publish.addedId() != null
                && !publish.isOutcomeUnknown()) {
            ledger.closeOpening(publish);
            publish.doWithoutId();
            return true;
        }
        if (refusal.isUnmetExpectation() && canProbe(publish)) {
            publish.becomeProbe(); // its own earlier attempt may be why
            return true;
        }
        return false;
    }

    @Override
    public void unanswered() {
        // The streams of a queue that is retrying are looked up anyway.
    }
}
