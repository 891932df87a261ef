package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.store.DeadLetterState;
import dev.natsbroker.broker.jetstream.store.KeptMessage;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.subject.Subjects;
import org.jspecify.annotations.Nullable;

/**
 * Takes the originals of a consumer's dead letters back, each once. Owned by the lane.
 *
 * <p>The consumer keeps a redriven message in its own state, under the original's sequence. The stream does not change, so no limit, mirror,
 * republishing or other consumer is affected, and no limit can remove the message.
 */
final class RedriveIntake {
    private final ConsumerContext context;
    private final ConsumerExtensions extensions;
    private final PendingCount pendingCount;
    private final PendingMessages pending;
    private final StoredMessage original = new StoredMessage();

    RedriveIntake(ConsumerContext context, ConsumerExtensions extensions, PendingCount pendingCount) {
        this.context = context;
        this.extensions = extensions;
        this.pendingCount = pendingCount;
        this.pending = context.state.pending();
    }

    RedriveOutcome answer(RedriveOffer offer) {
        DeadLetterState.Receipt receipt = context.state.receiptOf(offer.digest());
        DeadLetter letter = offer.letter();
        if (receipt == DeadLetterState.Receipt.SETTLED) {
            return RedriveOutcome.SETTLED;
        }
        if (receipt == DeadLetterState.Receipt.REDRIVEN) {
            boolean isStillStored = letter == null && offer.timeNanos() != 0;
            return isStillStored && extensions.returnToLetter(offer.digest())
                    ? skipped("has failed on it again, and cannot store a new dead letter")
                    : RedriveOutcome.TAKEN;
        }
        if (letter == null) {
            return skipped("does not have the message");
        }
        try {
            return context.store.query(() -> consider(offer, letter, receipt == DeadLetterState.Receipt.WRITTEN));
        } catch (MissingMessageException e) {
            return waiting("cannot read its stream");
        }
    }

    private RedriveOutcome consider(RedriveOffer offer, DeadLetter letter, boolean hasReceipt) {
        // A receipt outlasts a new name of the domain, and a restore in another one.
        if (!hasReceipt && letter.isForeignTo(context.host)) {
            return skipped("has not written it");
        }
        long sequence = letter.sequence();
        // In a stream that was created again, a later message may have the same sequence, subject and payload.
        boolean hasOriginal = context.store.read(sequence, original)
                && letter.describes(original)
                && (hasReceipt || original.timeNanos() <= offer.timeNanos());
        int entry = pending.find(sequence);
        if (entry != PendingMessages.NONE && pending.isPending(entry)) {
            // The acknowledgement of its dead letter, and so the receipt, may be on its way.
            return waiting("still has message " + sequence);
        }
        boolean isVerified = hasReceipt || letter.isByClient() && hasOriginal;
        if (!isVerified && !offer.isTrusted()) {
            return skipped("cannot verify it as its dead letter; the option unverified takes it nevertheless");
        }
        if (entry != PendingMessages.NONE && !hasOriginal) {
            return skipped("has another message " + sequence
                    + ", which has used up max_deliver; delete that from the stream, and redrive again");
        }
        RedriveOutcome obstacle = obstacleTo(letter);
        return obstacle != null
                ? obstacle
                : take(
                        hasOriginal
                                ? KeptMessage.of(original, offer.digest())
                                : letter.toOriginal(offer.timeNanos(), offer.digest(), isVerified));
    }

    private @Nullable RedriveOutcome obstacleTo(DeadLetter letter) {
        if (context.config().ackPolicy() != AckPolicy.EXPLICIT) {
            return skipped("does not have the ack policy explicit");
        }
        if (!KeptMessage.isValidSubject(letter.subject()) || !context.matches(letter.subject())) {
            return skipped("does not match the subject " + Subjects.quote(letter.subject()));
        }
        if (letter.sequence() == 0 || letter.sequence() > context.stream.committed()) {
            return skipped("is on a stream that has never had message " + letter.sequence());
        }
        long next = context.cursor.hasList()
                ? context.cursor.position()
                : context.store.nextMatching(context.filter(), context.cursor.position());
        return next > 0 && next <= letter.sequence() ? waiting("has yet to reach message " + letter.sequence()) : null;
    }

    private RedriveOutcome take(KeptMessage message) {
        KeyOrder order = extensions.activeOrder();
        // Held messages may have used up all room, and wait for the room that a redrive makes among the dead letters.
        boolean isFirstBesideHeld =
                extensions.heldCount() > 0 && context.state.extended().redrivenCount() == 0;
        if (order.isFull() && !isFirstBesideHeld) {
            return waiting("is full");
        }
        if (!context.mayKeep(message.bytes().length) && !isFirstBesideHeld) {
            return waiting(
                    "has no room until it, or other consumers of its account, have fewer held and redriven messages");
        }
        long sequence = message.sequence();
        int exhausted = pending.find(sequence);
        if (exhausted != PendingMessages.NONE) {
            context.state.ack(exhausted);
        }
        if (sequence >= context.cursor.position()) {
            context.cursor.raise(sequence + 1);
            pendingCount.recount();
        }
        int entry = context.state.defer(sequence);
        context.state.extended().keep(message);
        order.enqueueRedriven(entry);
        return RedriveOutcome.TAKEN;
    }

    private RedriveOutcome skipped(String why) {
        return RedriveOutcome.skipped(describe(why));
    }

    private RedriveOutcome waiting(String why) {
        return RedriveOutcome.waiting(describe(why));
    }

    private String describe(String why) {
        return "consumer " + context.name + " of stream " + context.streamName + ' ' + why;
    }
}
