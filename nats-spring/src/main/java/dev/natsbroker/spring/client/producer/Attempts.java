package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.wire.Stamp;
import org.jspecify.annotations.Nullable;

/** Sends the messages that their queues let go, and fails those that must not be sent any more. Owned by a {@link PublishQueue}. */
final class Attempts {
    private final PublishQueue.Port port;
    private final PublishLedger ledger;

    Attempts(PublishQueue.Port port, PublishLedger ledger) {
        this.port = port;
        this.ledger = ledger;
    }

    void sendDue(StreamQueue queue, long now) {
        if (queue.isEmpty() || !port.isConnected()) {
            return;
        }
        for (PendingPublish next = queue.due(now); next != null; next = queue.due(now)) {
            PublishFailure reason = reasonNotToSend(next, now);
            if (reason != null) {
                ledger.giveUp(next, reason, now);
            } else if (ledger.chains().awaitsLookup(next, now)
                    || !queue.protocol().send(next, queue, now)) {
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
        return publish.isRepeatable() ? null : publish.unknownOutcome();
    }

    PublishFailure timeoutOf(PendingPublish publish) {
        if (PublishFailure.NO_ANSWER.equals(publish.unknownOutcome())) {
            return PublishFailure.timedOut(publish.message().timeouts().total());
        }
        PublishFailure refusal = publish.refusal();
        if (refusal != null) {
            return refusal;
        }
        return PublishFailure.notSent(
                port.isConnected() ? "earlier messages wait for their stream" : "there is no connection");
    }

    void send(StreamQueue queue, PendingPublish publish, Stamp stamp, long now) {
        queue.sent(publish, stamp, now);
        port.send(publish, stamp);
    }
}
