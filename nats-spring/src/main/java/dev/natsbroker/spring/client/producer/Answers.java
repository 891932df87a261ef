package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.producer.PublishFailure.Cause;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.wire.Stamp;
import io.nats.client.api.PublishAck;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;

/** Applies the answers of streams to the messages and their queues. Owned by a {@link PublishQueue}. */
final class Answers {
    private final PublishLedger ledger;
    private final IdProtocol ids;
    private final RetryLimits limits;

    Answers(PublishLedger ledger, IdProtocol ids, RetryLimits limits) {
        this.ledger = ledger;
        this.ids = ids;
        this.limits = limits;
    }

    /** Returns the queues that may now have something to send. */
    Set<StreamQueue> take(Stamp stamp, Reply reply, long now) {
        Set<StreamQueue> changed = new LinkedHashSet<>();
        PublishProtocol protocol = ids.protocolFor(stamp);
        if (!stamp.isSignedBy(protocol.key())) {
            return changed;
        }
        if (reply.outcome() instanceof PublishOutcome.Stored stored) {
            for (Acknowledged each : Acknowledged.by(stamp, stored.ack(), reply, protocol::tagOf)) {
                PendingPublish publish = protocol.find(stamp, each.number());
                if (publish != null && awaitsAnswer(publish)) {
                    acknowledged(publish, each.ack(), reply, now, changed);
                }
            }
            return changed;
        }
        PendingPublish publish = protocol.find(stamp, stamp.number());
        if (publish != null
                && awaitsAnswer(publish)
                && stamp.equals(publish.stamp())) { // a later attempt may succeed where an earlier one was refused
            changed.add(Objects.requireNonNull(publish.queue()));
            failed(publish, reply.outcome(), now);
        }
        return changed;
    }

    /** A message that is moving to a new partition is in no queue, and gets its outcome from a probe. */
    private static boolean awaitsAnswer(PendingPublish publish) {
        return publish.queue() != null;
    }

    private void acknowledged(PendingPublish publish, PublishAck ack, Reply reply, long now, Set<StreamQueue> changed) {
        StreamQueue queue = Objects.requireNonNull(publish.queue());
        Stamp stamp = publish.stamp();
        changed.add(queue);
        queue.protocol().stored(publish, ack, reply, now);
        queue.answered();
        // A stream that recognizes the producer's own id reports a duplicate, but the application has published only
        // once.
        boolean isOwnRepeat = ack.isDuplicate() && publish.hasIdOfProducer();
        ledger.end(publish, new PublishOutcome.Stored(isOwnRepeat ? reply.ackAsOriginal() : ack), now);
        if (stamp != null && stamp.has(Stamp.OPEN)) {
            ids.opened(publish, reply.session(stamp.name(), ack, ids::successorFor, now), now, changed);
        }
    }

    /** Takes anything but an acknowledgement as the answer to the last attempt. */
    void failed(PendingPublish publish, PublishOutcome answer, long now) {
        StreamQueue queue = Objects.requireNonNull(publish.queue());
        boolean wasInFlight = publish.isInFlight();
        queue.endAttempt(publish);
        if (!(answer instanceof PublishFailure failure)) {
            ledger.end(publish, publish.message().isOfBatch() ? answer : PublishFailure.NOT_A_STREAM, now);
            return;
        }
        if (queue.protocol().handles(failure, publish, wasInFlight, now)) {
            return;
        }
        if (failure.isRetriable()) {
            publish.refused(failure);
            if (wasInFlight) {
                unavailable(publish, queue, failure, now);
            }
        } else {
            refused(publish, queue, failure, now);
        }
    }

    private void refused(PendingPublish publish, StreamQueue queue, PublishFailure failure, long now) {
        publish.refused(failure);
        if (queue.protocol().refused(publish, failure)) {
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
        if (refusal.cause() == Cause.NO_RESPONDERS) {
            queue.protocol().unanswered();
        }
        for (PendingPublish each : queue.toList()) {
            PublishFailure own = each.refusal();
            boolean isConcerned = own != null || each.subject().equals(publish.subject());
            if (isConcerned && limits.isLastRefusal(refusal, each, now) && !each.isInFlight()) {
                boolean isUnsent = own == null && refusal.verdict() == Verdict.UNKNOWN;
                ledger.giveUp(
                        each,
                        isUnsent ? PublishFailure.notSent(refusal.why()) : Objects.requireNonNullElse(own, refusal),
                        now);
            } else if (each.isOutcomeUnknown() && !each.isInFlight() && !each.isRepeatable()) {
                ledger.giveUp(each, refusal, now);
            }
        }
    }
}
