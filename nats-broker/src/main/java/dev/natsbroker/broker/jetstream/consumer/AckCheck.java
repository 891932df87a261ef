package dev.natsbroker.broker.jetstream.consumer;

import static dev.natsbroker.broker.jetstream.store.PendingMessages.NONE;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StoredMessage;

/**
 * Tells whether an ack is for this consumer's message. Names and sequences do not: a stream behind a leaf node connection, or an earlier one,
 * can have the same. So the message's timestamp in the ack subject must match too. Owned by the lane.
 *
 * <p>Timestamps are noted at delivery. A message is read only if it was delivered before this consumer started, or was acknowledged long ago.
 */
final class AckCheck {
    /** Whose message an ack is for. */
    enum Verdict {
        /** This consumer's. */
        OWN,
        /** Another one's: the ack is ignored, and not confirmed. */
        FOREIGN,
        /** A read has failed: the ack is ignored and not confirmed, like one that is lost. */
        UNREADABLE,
        /** Nothing is left of the delivery to compare with. The ack changes nothing, but may repeat one whose confirmation was lost. */
        UNKNOWN
    }

    private final ConsumerContext context;
    private final PendingMessages pending;
    private final RecentDeliveries recent;
    private final StoredMessage message = new StoredMessage();

    AckCheck(ConsumerContext context) {
        this.context = context;
        this.pending = context.state.pending();
        this.recent = context.recent;
    }

    /** Notes the delivery of a pending message. */
    void delivered(int entry, long timeNanos) {
        pending.messageTime(entry, timeNanos);
        recent.add(pending.sequence(entry), timeNanos);
    }

    Verdict verdictOn(AckReply ack, boolean expectsAnswer) {
        boolean outer = context.store.repeatableReads(true);
        try {
            readForRemoval(ack.streamSequence);
            return compare(ack, expectsAnswer);
        } catch (MissingMessageException e) {
            return Verdict.UNREADABLE;
        } finally {
            context.store.repeatableReads(outer);
        }
    }

    /** Reads what the removal of an acknowledged message needs, while the ack can still be ignored. */
    private void readForRemoval(long sequence) {
        if (!context.isKeptByLimits() && context.releasesStored(sequence)) {
            context.store.readSubject(sequence, message);
        }
    }

    private Verdict compare(AckReply ack, boolean expectsAnswer) {
        if (ack.isHandMade()) {
            return Verdict.OWN;
        }
        if (pending.isInRun(ack.streamSequence)) {
            return ofUnnoted(ack);
        }
        int entry = pending.find(ack.streamSequence);
        if (entry == NONE) {
            return ofUntracked(ack, expectsAnswer);
        }
        if (pending.messageTime(entry) == 0) {
            Verdict verdict = ofUnnoted(ack);
            if (verdict != Verdict.OWN) {
                return verdict;
            }
            pending.messageTime(entry, ack.timeNanos);
        }
        return ownIf(pending.messageTime(entry) == ack.timeNanos && !isOfEarlierConsumer(ack, entry));
    }

    /** For a pending message whose timestamp no entry has. A copy may be of an earlier stream's message with the same sequence. */
    private Verdict ofUnnoted(AckReply ack) {
        long sequence = ack.streamSequence;
        if (recent.sequenceAt(sequence) == sequence && context.state.kept(sequence) == null) {
            return ownIf(recent.timeAt(sequence) == ack.timeNanos);
        }
        return context.read(sequence, message) ? ownIf(message.timeNanos() == ack.timeNanos) : Verdict.UNKNOWN;
    }

    /** Under policy all, an ack from before a reset or a new creation would include messages that its sender has never got. */
    private boolean isOfEarlierConsumer(AckReply ack, int entry) {
        return context.config().ackPolicy() == AckPolicy.ALL
                && pending.isPending(entry)
                && pending.deliveries(entry) == 1
                && !isNumberOf(entry, ack.consumerSequence);
    }

    /** A message that was withheld has been sent with a later number than its entry has. */
    private boolean isNumberOf(int entry, long consumerSequence) {
        long first = pending.consumerSequence(entry);
        return consumerSequence == first
                || (context.state.isExtended()
                        && consumerSequence > first
                        && consumerSequence <= context.state.deliveredConsumer());
    }

    private Verdict ofUntracked(AckReply ack, boolean expectsAnswer) {
        long sequence = ack.streamSequence;
        long noted = recent.sequenceAt(sequence);
        if (noted == sequence) {
            return ownIf(recent.timeAt(sequence) == ack.timeNanos);
        }
        boolean isYoungerThanLaterOne = noted > sequence && ack.timeNanos > recent.timeAt(sequence);
        boolean hasNoEffect = sequence >= context.cursor.position() && !expectsAnswer;
        if (isYoungerThanLaterOne || hasNoEffect || sequence > context.store.lastSequence()) {
            return Verdict.FOREIGN;
        }
        if (!context.store.read(sequence, message)) {
            return Verdict.UNKNOWN;
        }
        if (message.timeNanos() != ack.timeNanos) {
            return Verdict.FOREIGN;
        }
        // An earlier consumer with another filter may have delivered it.
        return context.config().ackPolicy() == AckPolicy.ALL ? Verdict.UNKNOWN : Verdict.OWN;
    }

    private static Verdict ownIf(boolean isOwn) {
        return isOwn ? Verdict.OWN : Verdict.FOREIGN;
    }
}
