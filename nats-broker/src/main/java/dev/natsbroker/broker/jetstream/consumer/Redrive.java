package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.DeadLetterState;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.LongConsumer;

/** Gives the original of a dead letter back to the consumer that wrote it, at most once. Used on the lane. */
public final class Redrive {
    /** What has become of a dead letter. */
    public enum Outcome {
        /** The consumer has the message again, by this request or an earlier one. */
        REDRIVEN,
        /** The consumer has not written it, or no longer exists. */
        UNKNOWN,
        /** The original was removed for good, or the consumer's filter no longer matches it. */
        GONE,
        /** The consumer or its stream cannot take it now. */
        BUSY
    }

    private final ConsumerContext context;
    private final KeyOrder order;
    private final LongConsumer onStoredAgain;

    Redrive(ConsumerContext context, KeyOrder order, LongConsumer onStoredAgain) {
        this.context = context;
        this.order = order;
        this.onStoredAgain = onStoredAgain;
    }

    Outcome take(DeadLetter letter) {
        DeadLetterState state = context.state.extended();
        UUID digest = letter.digest();
        if (state.isRedriven(digest)) {
            return Outcome.REDRIVEN;
        }
        if (state.failures().containsKey(letter.sequence())) {
            return Outcome.BUSY; // the acknowledgement of the dead letter may be on its way
        }
        if (!state.hasWritten(digest)) {
            return Outcome.UNKNOWN;
        }
        if (!context.matches(letter.subject())) {
            return Outcome.GONE;
        }
        return context.store.has(letter.sequence())
                ? deliverAgain(letter.sequence(), digest)
                : storeAgain(letter, digest);
    }

    /** After a reset the message may be ahead, pending or exhausted. */
    private Outcome deliverAgain(long sequence, UUID digest) {
        if (order.isFull()) {
            return Outcome.BUSY;
        }
        PendingMessages pending = context.state.pending();
        int entry = pending.find(sequence);
        if (entry != PendingMessages.NONE && !pending.isPending(entry)) {
            context.state.ack(entry);
        }
        if (sequence <= context.state.deliveredStream() && pending.find(sequence) == PendingMessages.NONE) {
            order.enqueueIfWanted(context.state.defer(sequence));
        }
        return redriven(digest);
    }

    /** Only where the consumer's ack has removed the original: what limits or an operator have removed stays removed. */
    private Outcome storeAgain(DeadLetter letter, UUID digest) {
        StreamConfig stream = context.stream.config();
        if (context.isKeptByLimits() || stream.mirror() != null || stream.sealed()) {
            return Outcome.GONE;
        }
        IncomingMessage original = new IncomingMessage();
        original.take(
                letter.subject().getBytes(StandardCharsets.UTF_8), letter.originalHeaders(), letter.payload(), false);
        long sequence = context.stream.storeAtomically(original, stored -> {
            onStoredAgain.accept(stored);
            redriven(digest);
        });
        return sequence == 0 ? Outcome.BUSY : Outcome.REDRIVEN;
    }

    private Outcome redriven(UUID digest) {
        context.state.extended().receipt(digest, true);
        context.state.log(context.consumerStore);
        return Outcome.REDRIVEN;
    }
}
