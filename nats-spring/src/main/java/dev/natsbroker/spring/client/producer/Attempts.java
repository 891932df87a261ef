package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import io.nats.client.NUID;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends the messages that their queues let go, each with a stamp, and with an id if its stream may need one. Owned by a {@link PublishQueue}. */
final class Attempts {
    /** More than a header block with only an id has besides the id. */
    private static final int ID_FRAMING = 32;
    /** More than an added id and the expectation of a probe take. */
    private static final int PROBE_HEADERS = 160;

    private final PublishQueue.Port port;
    private final PublishLedger ledger;
    private final Sessions sessions;
    private final PlainQueues plain;
    private final SipHash ownKey;
    private final String idPrefix = NUID.nextGlobal() + "-";

    /** {@code ownKey} signs the stamps for which no stream has given a key. */
    Attempts(PublishQueue.Port port, PublishLedger ledger, Sessions sessions, PlainQueues plain, SipHash ownKey) {
        this.port = port;
        this.ledger = ledger;
        this.sessions = sessions;
        this.plain = plain;
        this.ownKey = ownKey;
    }

    void sendDue(StreamQueue queue, long now) {
        ProducerSession session = queue.session();
        if (queue.isEmpty() || (session == null ? !plain.maySend(queue) : session.isEnding()) || !port.isConnected()) {
            return;
        }
        for (PendingPublish next = queue.due(now); next != null; next = queue.due(now)) {
            PublishFailure reason = reasonNotToSend(next, now);
            if (reason != null) {
                ledger.giveUp(next, reason, now);
            } else if (ledger.chains().awaitsLookup(next, now)) {
                return;
            } else if (session != null) {
                send(queue, next, session.stampFor(next, Objects.requireNonNull(queue.first()), now), now);
            } else if (!sendPlain(queue, next, now)) {
                return;
            }
        }
    }

    private @Nullable PublishFailure reasonNotToSend(PendingPublish publish, long now) {
        if (ledger.chains().isBehindFailure(publish, now)) {
            return PublishFailure.BEHIND_FAILURE;
        }
        if (now - publish.call().deadline() >= 0) {
            return timeoutOf(publish);
        }
        return publish.isRepeatable() ? null : publish.doubt();
    }

    PublishFailure timeoutOf(PendingPublish publish) {
        if (PublishFailure.NO_ANSWER.equals(publish.doubt())) {
            return PublishFailure.timedOut(publish.message().timeouts().total());
        }
        PublishFailure refusal = publish.refusal();
        if (refusal != null) {
            return refusal;
        }
        return PublishFailure.notSent(
                port.isConnected() ? "earlier messages wait for their stream" : "there is no connection");
    }

    /** Returns false if the message has to wait. */
    private boolean sendPlain(StreamQueue queue, PendingPublish publish, long now) {
        PlainQueues.Place place = publish.attempts() == 0 ? PlainQueues.Place.IN_ORDER : plain.placeOf(publish);
        if (place == PlainQueues.Place.UNCLEAR) {
            queue.pause(now);
            return false;
        }
        if (place == PlainQueues.Place.OVERTAKEN && canProbe(publish, port)) {
            publish.becomeProbe();
        } else if (place == PlainQueues.Place.OVERTAKEN) {
            PublishFailure last = Objects.requireNonNullElseGet(publish.doubt(), () -> timeoutOf(publish));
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
        send(
                queue,
                publish,
                opens ? opening(publish) : Stamp.plain(publish.order(), publish.nextAttempt(), ownKey),
                now);
        return true;
    }

    /** A cluster of nats-server blocks the id of a refused probe for the duplicate window, and the application may want to use its own again. */
    static boolean canProbe(PendingPublish publish, PublishQueue.Port port) {
        return publish.isInDoubt()
                && (publish.addedId() != null || !port.isClustered())
                && (long) publish.message().size() + PROBE_HEADERS <= port.maxPayload();
    }

    boolean wouldOpen(StreamMessage message, long now) {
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
                | (publish.isInDoubt() ? Stamp.REPEAT : 0)
                | (publish.addedId() != null ? Stamp.FALLBACK_ID : 0);
        ledger.opens(name, publish);
        return Stamp.signed(name, 1, 0, flags, publish.nextAttempt(), ownKey);
    }

    private void send(StreamQueue queue, PendingPublish publish, Stamp stamp, long now) {
        queue.sent(publish, stamp, now);
        port.send(publish, stamp);
    }
}
