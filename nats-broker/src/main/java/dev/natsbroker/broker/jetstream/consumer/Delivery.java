package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.consumer.DeliveryWriter.Outcome;
import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Delivers messages in rounds, to pull requests or to the deliver subject: redeliveries first, then deferred and new messages. Owned by the lane. */
final class Delivery {
    /** Why a round has ended. */
    enum End {
        /** There is no receiver: no pull request, no subscriber, or the consumer is paused. */
        NO_RECEIVER,
        /** There is nothing to deliver. */
        DRAINED,
        /** The {@code max_ack_pending} limit is reached. */
        STALLED,
        /** The next message is not due yet. */
        PACED,
        /** More messages are available, but the round yields to other work. */
        YIELDED
    }

    /** The number of messages delivered before yielding to the lane's other work. */
    private static final int ROUND = 256;

    /** This many small messages in a pack are as much work as a single message. */
    private static final int PACKED_PER_SINGLE = 4;

    private static final int SMALL_BYTES = 512;
    private static final long TOO_LARGE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** For the pull requests of an MQTT shared subscription. Its {@code max_ack_pending} is that of one member, who could use it up. */
    private static final int SHARED_PENDING_MAX = 100_000;

    private final ConsumerContext context;
    private final ConsumerExtensions extensions;
    private final ConsumerState state;
    private final PendingMessages pending;
    private final PendingCount pendingCount;
    private final Redelivery redelivery;
    private final PullRequests requests;
    private final PriorityGroup group;
    private final PushDelivery push;
    private final AckCheck check;
    private final DeliveryWriter writer;
    private final DeniedMessages denied;
    private final RateLimit rateLimit = new RateLimit();
    private final ReplayDelay replayDelay;
    private final ResettableTimer replayTimer;
    private final Runnable onPaced;
    private final StoredMessage message = new StoredMessage();
    private int entry;
    /** What is left of the round, in small packed messages. */
    private int budget;

    private long nowNanos;
    private long epochNanos;
    private long stalledUntilNanos;

    Delivery(
            ConsumerContext context,
            ConsumerExtensions extensions,
            PendingCount pendingCount,
            Redelivery redelivery,
            PullRequests requests,
            PriorityGroup group,
            PushDelivery push,
            AckCheck check,
            Runnable onPaced,
            @Nullable String ackScope) {
        this.context = context;
        this.extensions = extensions;
        this.state = context.state;
        this.pending = state.pending();
        this.pendingCount = pendingCount;
        this.redelivery = redelivery;
        this.requests = requests;
        this.group = group;
        this.push = push;
        this.check = check;
        this.denied = new DeniedMessages(context);
        this.writer = new DeliveryWriter(context, ackScope);
        this.replayDelay = new ReplayDelay(context);
        this.onPaced = onPaced;
        this.replayTimer = new ResettableTimer(context.timers, context.clock, onPaced);
        this.stalledUntilNanos = context.clock.nanoTime();
        configured();
    }

    /** Applies a changed configuration. */
    void configured() {
        long messageMax = context.stream.config().maxMsgSize();
        rateLimit.configure(
                context.config().rateLimitBps(),
                messageMax > 0 ? messageMax : context.host.maxPayload(),
                context.clock.nanoTime());
    }

    void stop() {
        replayTimer.cancel();
    }

    /** Delivers what can be delivered, up to a limit. */
    End round() {
        boolean isPush = context.config().isPush();
        if (!(isPush && push.isOpen()) && requests.isEmpty()) {
            return End.NO_RECEIVER;
        }
        nowNanos = context.clock.nanoTime();
        epochNanos = context.pendingClock.now(nowNanos);
        // A paused or partitioned leader must not deliver messages that were acknowledged to its successor.
        if (nowNanos - stalledUntilNanos < 0 || !context.host.claimLease(onPaced)) {
            return End.PACED;
        }
        End end = run(isPush);
        long stall = context.host.publisher().takeStallNanos();
        if (stall > 0) {
            pause(stall);
        }
        return end == End.YIELDED && stall > 0 ? End.PACED : end;
    }

    private End run(boolean isPush) {
        pendingCount.value();
        budget = ROUND * PACKED_PER_SINGLE;
        if (!isPush && extensions.order() == null) { // with order by key, the number of messages is not known
            requests.divide(Math.min(deliverable(), budget));
        }
        try {
            End end = null;
            while (end == null && budget > 0) {
                end = isPush && requests.isEmpty() ? pushOne() : pullOne();
            }
            return end == null ? End.YIELDED : end;
        } finally {
            writer.sendPack();
            requests.endTurns();
        }
    }

    /** The number of messages that could be delivered now, or fewer. */
    private long deliverable() {
        long fresh = pendingCount.value() - (context.store.lastSequence() - context.stream.committed());
        long max = context.maxAckPending();
        return pending.queuedCount() + Math.max(0, max > 0 ? Math.min(fresh, max - context.ackPending()) : fresh);
    }

    private @Nullable End pullOne() {
        if (requests.isEmpty()) {
            return End.NO_RECEIVER;
        }
        End end = peek(context.config().isPush() ? SHARED_PENDING_MAX : context.maxAckPending());
        if (end != null) {
            return end;
        }
        int denials = 0;
        while (true) {
            long size = prepare();
            PullRequest request = requests.next(size, available(), nowNanos);
            if (request == null) {
                return requests.isEmpty() ? null : End.DRAINED;
            }
            if (isTooEarly(size)) {
                return End.PACED;
            }
            if (group.isPinning()) {
                writer.addPin(group.pin());
            }
            boolean isPacked = writer.pack(request, message, size, request.messagesLeft > 1 && mayMoreFollow());
            Outcome outcome = isPacked ? Outcome.RECEIVED : writer.send(request.reply, message);
            if (outcome == Outcome.RECEIVED) {
                budget -= isPacked && size <= SMALL_BYTES ? 1 : PACKED_PER_SINGLE;
                denied.endRun();
                delivered();
                requests.served(request, size, nowNanos);
                afterDelivery();
                return null;
            }
            if (outcome == Outcome.NO_RECEIVER) {
                requests.lost(request);
            } else if (outcome == Outcome.TOO_LARGE) {
                requests.lost(request); // the status has ended it for its client
                if (passTooLarge()) {
                    return null;
                }
            } else if (++denials >= requests.passOver(request)) {
                skipDenied();
                requests.skipped(request);
                return null;
            }
        }
    }

    private @Nullable End pushOne() {
        if (!push.hasSpace()) {
            return End.NO_RECEIVER;
        }
        End end = peek(context.maxAckPending());
        if (end != null) {
            return end;
        }
        long size = prepare();
        if (isTooEarly(size)) {
            return End.PACED;
        }
        byte[] target = push.target();
        Outcome outcome = writer.send(target, message);
        if (outcome == Outcome.NO_RECEIVER) {
            push.lost();
            return End.NO_RECEIVER;
        }
        if (outcome == Outcome.DENIED) {
            skipDenied();
            return null;
        }
        if (outcome == Outcome.TOO_LARGE) {
            return passTooLarge() ? null : pause(TOO_LARGE_PAUSE_NANOS);
        }
        budget -= PACKED_PER_SINGLE;
        long counted = writer.size(target, message);
        denied.endRun();
        delivered();
        push.sent(counted, nowNanos);
        afterDelivery();
        return null;
    }

    /**
     * A denied message counts as a delivery that gets no ack, as it does when another server denies it. Without acks it is left in the stream,
     * and takes no consumer sequence: an ordered consumer would start again at the gap, for ever.
     */
    private void skipDenied() {
        budget -= PACKED_PER_SINGLE;
        denied.add(message);
        if (context.isAcked()) {
            delivered();
        } else {
            pendingCount.delivered();
            context.cursor.pass(message.sequence());
        }
    }

    /**
     * With explicit acks, a message that is too large for a receiver counts as a delivery that gets no ack. Any other consumer stays at it,
     * because passing it, or a later ack, would be final. Returns whether it is passed.
     */
    private boolean passTooLarge() {
        if (context.config().ackPolicy() != AckPolicy.EXPLICIT) {
            return false;
        }
        budget -= PACKED_PER_SINGLE;
        delivered();
        return true;
    }

    private End pause(long nanos) {
        stalledUntilNanos = nowNanos + nanos;
        replayTimer.at(stalledUntilNanos);
        return End.PACED;
    }

    /** Finds the next message without advancing; a new one only with fewer than {@code maxAckPending} pending, unless that is 0. */
    private @Nullable End peek(long maxAckPending) {
        for (entry = pending.queueHead(); entry != PendingMessages.NONE; entry = pending.queueHead()) {
            if (context.read(pending.sequence(entry), message)) {
                if (!redelivery.exhaustIfDone(entry)) {
                    return null;
                }
            } else {
                redelivery.gone(entry);
            }
        }
        KeyOrder order = extensions.order();
        if (order != null && order.lacksKey()) {
            return End.STALLED;
        }
        if (maxAckPending > 0 && context.ackPending() >= maxAckPending) {
            if (peekDespiteHeld(maxAckPending)) {
                return null;
            }
            push.stalledOnPending();
            denied.stalled(maxAckPending, nowNanos);
            return End.STALLED;
        }
        if (order != null) {
            return peekDeferred(order) ? null : peekAdmitted(order);
        }
        return context.cursor.peek(context.stream.committed(), message) == 0 ? End.DRAINED : null;
    }

    /** Held messages must not keep redriven ones back, whose acks make room for their dead letters. */
    private boolean peekDespiteHeld(long maxAckPending) {
        KeyOrder order = extensions.order();
        return order != null
                && state.extended().redrivenCount() > 0
                && context.ackPending() - extensions.heldCount() < maxAckPending
                && peekDeferred(order);
    }

    private boolean peekDeferred(KeyOrder order) {
        for (entry = order.nextReady(); entry != PendingMessages.NONE; entry = order.nextReady()) {
            if (context.read(pending.sequence(entry), message)) {
                return true;
            }
            if (pending.isUsed(entry)) {
                redelivery.gone(entry);
            }
        }
        return false;
    }

    /** Finds the next new message whose key is below its limit, and defers those before it. */
    private @Nullable End peekAdmitted(KeyOrder order) {
        for (int i = 0; i < ROUND; i++) {
            long sequence = context.cursor.peek(context.stream.committed(), message);
            if (sequence == 0) {
                return End.DRAINED;
            }
            if (!state.isExcluded(sequence)) {
                if (order.admits(message)) {
                    return null;
                }
                if (!order.defer(sequence)) {
                    return End.STALLED;
                }
            }
            pendingCount.delivered();
            context.cursor.pass(sequence);
        }
        return End.YIELDED;
    }

    private boolean isAgain() {
        return entry != PendingMessages.NONE && !pending.isDeferred(entry);
    }

    private long prepare() {
        long deliveries = isAgain() ? pending.deliveries(entry) + 1L : 1;
        long undelivered = pendingCount.value() + pending.deferredCount();
        long left = isAgain() ? undelivered : Math.max(0, undelivered - 1);
        return writer.prepare(message, deliveries, left);
    }

    /** The number of messages, including the current one. */
    private long available() {
        return entry != PendingMessages.NONE ? pendingCount.value() + 1 : Math.max(1, pendingCount.value());
    }

    private boolean mayMoreFollow() {
        return pendingCount.value() + pending.queuedCount() + pending.deferredCount() > 1;
    }

    private boolean isTooEarly(long size) {
        long wait = replayDelay.waitNanos(message, nowNanos);
        if (rateLimit.isSet()) {
            wait = Math.max(wait, rateLimit.waitNanos(size, nowNanos));
        }
        if (wait > 0) {
            replayTimer.in(wait);
            return true;
        }
        rateLimit.take(size);
        return false;
    }

    private void delivered() {
        replayDelay.sent(message, nowNanos);
        if (isAgain()) {
            state.deliverAgain(entry, epochNanos);
            redelivery.delivered(pending.deliveries(entry), nowNanos);
        } else if (entry != PendingMessages.NONE) {
            state.release(entry, epochNanos);
            redelivery.delivered(1, nowNanos);
        } else {
            state.deliver(message.sequence(), epochNanos, context.isAcked());
            entry = pending.find(message.sequence());
            KeyOrder order = extensions.order();
            if (order != null) {
                order.delivered(entry);
            }
            pendingCount.delivered();
            context.cursor.pass(message.sequence());
            if (context.isAcked()) {
                redelivery.delivered(1, nowNanos);
            }
        }
        if (entry != PendingMessages.NONE) {
            check.delivered(entry, message.timeNanos());
        }
    }

    /** The last step, because it may change the store. */
    private void afterDelivery() {
        if (context.config().ackPolicy() == AckPolicy.NONE) {
            context.done(message.sequence());
        }
    }
}
