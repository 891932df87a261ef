package dev.natsbroker.broker.jetstream.consumer;

import static dev.natsbroker.broker.jetstream.store.PendingMessages.NONE;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StoredMessage;

/**
 * Records a delivery that an ack proves, and that the log lacks. A message is sent before its delivery is durable, so after a crash or a change of
 * the leader, a worker can acknowledge a message that the consumer has yet to deliver. If it waits for the confirmation, nobody may ever pull that
 * message. Owned by the lane.
 */
final class UnloggedDeliveries {
    /** The number of messages that one ack may pass. */
    private static final int PASSED_MAX = 1 << 16;

    private final ConsumerContext context;
    private final ConsumerState state;
    private final PendingMessages pending;
    private final ConsumerExtensions extensions;
    private final PendingCount pendingCount;
    private final Redelivery redelivery;
    private final StoredMessage message = new StoredMessage();

    /** The last message that can have been sent before the consumer resumed; 0 after a creation or a reset, which demand each delivery again. */
    private long lastCandidate;

    UnloggedDeliveries(
            ConsumerContext context, ConsumerExtensions extensions, PendingCount pendingCount, Redelivery redelivery) {
        this.context = context;
        this.state = context.state;
        this.pending = state.pending();
        this.extensions = extensions;
        this.pendingCount = pendingCount;
        this.redelivery = redelivery;
    }

    void resumed() {
        lastCandidate = context.store.lastSequence();
    }

    void reset() {
        lastCandidate = 0;
    }

    /** Whether an ack up to this sequence can cover a delivery that was not logged. */
    boolean mayLack(long sequence) {
        return sequence <= lastCandidate
                && context.hasAckSubjects()
                && (sequence >= context.cursor.position() || pending.deferredCount() > 0);
    }

    /** Whether the ack names a message of this consumer, by its sequence and its timestamp. */
    boolean isProvedBy(AckReply ack) {
        return !ack.isHandMade()
                && context.read(ack.streamSequence, message)
                && message.timeNanos() == ack.timeNanos
                && context.filter().matches(message.buffer(), message.subjectOffset(), message.subjectLength())
                && !context.hides(message);
    }

    /** A redriven message has been delivered before, with a lower number. */
    private boolean mayHaveBeenReleased(int entry, AckReply ack) {
        long sequence = pending.sequence(entry);
        return pending.isDeferred(entry)
                && !context.withheld.isWaiting(sequence)
                && (state.kept(sequence) == null || ack.consumerSequence >= pending.consumerSequence(entry));
    }

    /** Records the deliveries of the messages from {@code from} to {@code to}, which a {@linkplain #isProvedBy proving} ack covers. */
    void record(long from, long to, AckReply ack) {
        pendingCount.value();
        if (context.config().ackPolicy() == AckPolicy.ALL) {
            if (pending.deferredCount() == 0 && isNumberedLikeNext(ack)) {
                advance(1, ack.streamSequence);
            }
            return;
        }
        for (long sequence = from; sequence <= to && pending.deferredCount() > 0; sequence++) {
            int entry = pending.find(sequence);
            if (entry != NONE && mayHaveBeenReleased(entry, ack)) {
                state.release(entry, context.pendingClock.now());
                redelivery.delivered(pending.deliveries(entry), context.clock.nanoTime());
            }
        }
        advance(from, to);
    }

    /** Under policy all, the ack includes the earlier messages. Its number shows that its sender has received them, and no others. */
    private boolean isNumberedLikeNext(AckReply ack) {
        long expected = ack.consumerSequence - state.deliveredConsumer();
        long count = 0;
        long sequence = context.store.nextMatching(context.filter(), context.cursor.position());
        for (int left = PASSED_MAX; sequence > 0 && sequence <= ack.streamSequence; left--) {
            if (left == 0 || count >= expected) {
                return false;
            }
            if (context.cursor.isAhead(sequence) && context.store.read(sequence, message) && isWanted()) {
                count++;
            }
            sequence = context.store.nextMatching(context.filter(), sequence + 1);
        }
        return count == expected;
    }

    /** Moves the cursor past {@code to}. Nothing proves that the messages before {@code from} have arrived, so they keep all their deliveries. */
    private void advance(long from, long to) {
        for (int left = PASSED_MAX; left > 0 && context.heap.admitsPending(); left--) {
            long sequence = context.cursor.peek(to, message);
            if (sequence == 0) {
                return;
            }
            if (isWanted()) {
                if (sequence >= from) {
                    deliver(sequence);
                } else if (!defer(sequence)) {
                    return;
                }
            }
            pendingCount.delivered();
            context.cursor.pass(sequence);
        }
    }

    private boolean isWanted() {
        return !state.isExcluded(message.sequence()) && !context.hides(message);
    }

    private void deliver(long sequence) {
        state.deliver(sequence, context.pendingClock.now(), true);
        redelivery.delivered(1, context.clock.nanoTime());
        KeyOrder order = extensions.order();
        if (order != null) {
            order.lookAt(message);
            order.delivered(pending.find(sequence));
        }
    }

    private boolean defer(long sequence) {
        KeyOrder order = extensions.activeOrder();
        order.lookAt(message);
        return order.defer(sequence);
    }
}
