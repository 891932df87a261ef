package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.consumer.DeliveryWriter.Outcome;
import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.message.AwaitedLinks;
import dev.natsbroker.broker.message.PausableSender;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Delivers messages in rounds, to pull requests or to the deliver subject: withheld messages and redeliveries first, then deferred and new ones. Owned by the lane. */
final class Delivery {
    /** Why a round has ended. */
    enum End {
        /** There is no receiver: no pull request, no subscriber that has room, or the consumer is paused. */
        NO_RECEIVER,
        /** There is nothing to deliver. */
        DRAINED,
        /** There is a message, but none of the waiting pull requests takes it now. */
        DECLINED,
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
    private static final long HEAP_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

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
    private final RunDelivery runs;
    private final DeniedMessages denied;
    private final RoundRoom room;
    private final RateLimit rateLimit = new RateLimit();
    private final ReplayDelay replayDelay;
    private final ResettableTimer replayTimer;
    private final Runnable onPaced;
    private final StoredMessage message = new StoredMessage();
    /** The full links that the current message has gone to. */
    private final AwaitedLinks fullLinks = new AwaitedLinks();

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
            DeniedMessages denied,
            RoundRoom room,
            Runnable onPaced,
            AckScope ackScope) {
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
        this.denied = denied;
        this.room = room;
        this.writer = new DeliveryWriter(context, ackScope);
        this.runs = new RunDelivery(context, extensions, pendingCount, requests, writer);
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
        denied.stop();
    }

    /** Delivers what can be delivered, up to a limit. */
    End round() {
        boolean isPush = context.config().isPush();
        if (!(isPush && push.isOpen()) && requests.isEmpty()) {
            return End.NO_RECEIVER;
        }
        nowNanos = context.clock.nanoTime();
        epochNanos = context.pendingClock.now(nowNanos);
        if (nowNanos - stalledUntilNanos < 0) {
            replayTimer.at(stalledUntilNanos); // it may have fired for an earlier deadline
            return End.PACED;
        }
        // A paused or partitioned leader must not deliver messages that were acknowledged to its successor.
        if (!context.host.claimLease(onPaced)) {
            return End.PACED;
        }
        if (context.cursor.isCold() && !context.stream.services().lane().prepareToBlock()) {
            return End.YIELDED;
        }
        End end = run(isPush);
        if (requests.takeHasAwaitedLink() && end != End.YIELDED) {
            awaitLink();
            end = end == End.DRAINED || end == End.DECLINED ? End.PACED : end;
        }
        long stall = context.host.publisher().takeStallNanos();
        if (stall > 0) {
            pause(stall);
        }
        return end == End.YIELDED && stall > 0 ? End.PACED : end;
    }

    private End run(boolean isPush) {
        pendingCount.value();
        budget = ROUND * PACKED_PER_SINGLE;
        room.begin();
        KeyOrder order = extensions.order();
        if (!isPush && (order == null || !order.hasKeys())) { // with order by key, the number of messages is not known
            requests.divide(Math.min(deliverable(), budget));
        }
        PausableSender previous = context.host.publisher().sendFor(fullLinks);
        try {
            End end = null;
            while (end == null && budget > 0 && !room.isUsedUp()) {
                end = deliverOne(isPush && requests.isEmpty());
            }
            return end == null ? End.YIELDED : end;
        } finally {
            context.host.publisher().sendFor(previous);
            fullLinks.clear();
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

    /** A reader that was denied a message tries the withheld ones only when there is no other, or each of its requests would try them all. */
    private @Nullable End deliverOne(boolean isPush) {
        if (isPush ? !(push.hasSpace() && room.admits(push.reader(), push.target())) : requests.isEmpty()) {
            return End.NO_RECEIVER;
        }
        if (isPush && push.reader().awaitsLink()) {
            return awaitLink();
        }
        Reader reader = peekWithheld(isPush, false);
        if (reader == null) {
            End end = peek(pendingMax(isPush));
            if (end == null) {
                return isPush ? push() : pullByNext();
            }
            reader = peekWithheld(isPush, true);
            if (reader == null) {
                return end == End.STALLED && denied.makeRoom(isPush, nowNanos) ? null : end;
            }
        }
        return reader instanceof PullRequest request ? pull(request, prepare()) : push();
    }

    private long pendingMax(boolean isPush) {
        if (!context.isAcked()) {
            return WithheldLimit.WITHOUT_ACKS;
        }
        return !isPush && context.config().isPush() ? SHARED_PENDING_MAX : context.maxAckPending();
    }

    /** Finds a withheld message, and returns the reader to offer it to. */
    private @Nullable Reader peekWithheld(boolean isPush, boolean wasDenied) {
        if (!denied.areOffered()) {
            return null;
        }
        if (isPush) {
            return peekWithheld(push.reader(), wasDenied) ? push.reader() : null;
        }
        for (PullRequest request : requests.waiting()) {
            if (peekWithheld(request, wasDenied) && requests.takes(request, prepare(), available(), nowNanos)) {
                return request;
            }
        }
        return null;
    }

    private boolean peekWithheld(Reader reader, boolean wasDenied) {
        if (wasDenied != (reader.deniedSubject != null)) {
            return false;
        }
        for (long sequence = context.withheld.nextFor(reader);
                sequence != 0;
                sequence = context.withheld.nextFor(reader)) {
            boolean exists = context.read(sequence, message);
            entry = pending.find(sequence);
            if (entry == PendingMessages.NONE) {
                context.withheld.remove(sequence);
            } else if (exists) {
                return true;
            } else {
                redelivery.gone(entry);
            }
        }
        return false;
    }

    private @Nullable End pullByNext() {
        long size = prepare();
        PullRequest request = requests.next(size, available(), nowNanos);
        if (request == null) {
            return requests.isEmpty() ? null : End.DECLINED;
        }
        return pull(request, size);
    }

    private @Nullable End pull(PullRequest request, long size) {
        if (isTooEarly(size)) {
            return End.PACED;
        }
        if (group.isPinning()) {
            writer.addPin(group.pin());
        }
        fullLinks.clear();
        boolean isPacked = writer.pack(request, message, size, request.messagesLeft > 1 && mayMoreFollow());
        Outcome outcome = isPacked ? Outcome.RECEIVED : writer.send(request.reply, message);
        noteFullLinks(request);
        if (outcome == Outcome.RECEIVED) {
            room.sent(size);
            budget -= isPacked && size <= SMALL_BYTES ? 1 : PACKED_PER_SINGLE;
            // After a gap, as a filter leaves it, the next message would mostly be read in vain.
            boolean mayLeadRun =
                    isPacked && entry == PendingMessages.NONE && message.sequence() == state.deliveredStream() + 1;
            delivered();
            requests.served(request, 1, size, nowNanos);
            afterDelivery();
            if (mayLeadRun) {
                deliverRun(request, size);
            }
        } else if (outcome == Outcome.DENIED) {
            deniedTo(request);
            if (!context.keepsDenied()) {
                requests.skipped(request);
            }
        } else {
            requests.lost(request); // its client is gone, or the status for the size has ended it
            if (outcome == Outcome.TOO_LARGE) {
                withholdTooLarge();
            }
        }
        return null;
    }

    private void deliverRun(PullRequest request, long sizeOfFirst) {
        int most = sizeOfFirst <= SMALL_BYTES ? budget : budget / PACKED_PER_SINGLE;
        int count = runs.deliver(request, message, most, nowNanos, epochNanos);
        if (count > 0) {
            room.sent(runs.bytes());
            budget -= runs.bytes() / count <= SMALL_BYTES ? count : count * PACKED_PER_SINGLE;
        }
    }

    private @Nullable End push() {
        long size = prepare();
        if (isTooEarly(size)) {
            return End.PACED;
        }
        byte[] target = push.target();
        fullLinks.clear();
        Outcome outcome = writer.send(target, message);
        noteFullLinks(push.reader());
        if (outcome == Outcome.NO_RECEIVER) {
            push.lost();
            return End.NO_RECEIVER;
        }
        if (outcome == Outcome.DENIED) {
            deniedTo(push.reader());
            return null;
        }
        if (outcome == Outcome.TOO_LARGE) {
            return withholdTooLarge() ? null : pause(TOO_LARGE_PAUSE_NANOS);
        }
        budget -= PACKED_PER_SINGLE;
        room.sent(size);
        long counted = writer.size(target, message);
        delivered();
        push.sent(counted, nowNanos);
        afterDelivery();
        return null;
    }

    /** A message that is skipped takes no consumer sequence: an ordered consumer would start again at the gap, for ever. */
    private void deniedTo(Reader reader) {
        denied.add(reader, message.sequence(), DeadLetter.subjectOf(message));
        if (context.keepsDenied()) {
            withhold();
        } else {
            budget -= PACKED_PER_SINGLE;
            pendingCount.delivered();
            context.cursor.pass(message.sequence());
        }
    }

    /** Returns false if the consumer stays at the message instead, as one without explicit acks does: a mirror needs its messages in order. */
    private boolean withholdTooLarge() {
        if (context.config().ackPolicy() != AckPolicy.EXPLICIT) {
            return false;
        }
        withhold();
        context.withheld.markWanted(message.sequence());
        denied.pause();
        return true;
    }

    private void withhold() {
        budget -= PACKED_PER_SINGLE;
        long sequence = message.sequence();
        if (isAgain()) {
            state.deliverAgain(entry, epochNanos); // a deferred message has the count of its next delivery
        }
        denied.withhold(sequence, DeadLetter.subjectOf(message));
        if (entry == PendingMessages.NONE) {
            extensions.activeOrder().delivered(pending.find(sequence));
            pendingCount.delivered();
            context.cursor.pass(sequence);
        }
    }

    /** A full link ends the round, because it shows what is staged for it only after the flush. */
    private void noteFullLinks(Reader reader) {
        reader.awaitedLinks = fullLinks.take();
        if (reader.awaitedLinks != null) {
            budget = 0;
        }
    }

    private End awaitLink() {
        replayTimer.in(AwaitedLinks.CHECK_NANOS);
        return End.PACED;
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
        if (maxAckPending > 0 && context.ackPending() + context.withheld.waitingCount() >= maxAckPending) {
            if (peekDespiteHeld(maxAckPending)) {
                return null;
            }
            push.stalledOnPending();
            return End.STALLED;
        }
        if (order != null) {
            if (peekDeferred(order)) {
                return null;
            }
            return order.awaitsRedriven() ? End.STALLED : peekAdmitted(order);
        }
        if (!context.heap.admitsPending()) {
            return awaitHeap();
        }
        return peekNew();
    }

    /** Finds the next new message, and passes delayed ones, which are stored again when they are due. */
    private @Nullable End peekNew() {
        while (context.cursor.peek(context.stream.committed(), message) != 0) {
            if (!context.hides(message)) {
                return null;
            }
            pendingCount.delivered();
            context.cursor.pass(message.sequence());
            if (--budget <= 0) {
                return End.YIELDED;
            }
        }
        return End.DRAINED;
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
            if (!context.heap.admitsPending()) {
                return awaitHeap();
            }
            long sequence = context.cursor.peek(context.stream.committed(), message);
            if (sequence == 0) {
                return End.DRAINED;
            }
            if (!state.isExcluded(sequence) && !context.hides(message)) {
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

    /** An ack begins a round, but heap that others free does not. */
    private End awaitHeap() {
        push.stalledOnPending();
        replayTimer.in(HEAP_RETRY_NANOS);
        return End.STALLED;
    }

    private boolean isAgain() {
        return entry != PendingMessages.NONE && !pending.isDeferred(entry);
    }

    private long prepare() {
        context.convertIfDelayed(message);
        long deliveries = entry == PendingMessages.NONE ? 1 : pending.deliveries(entry) + (isAgain() ? 1L : 0);
        long undelivered = pendingCount.reported() + pending.deferredCount();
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
            redelivery.delivered(pending.deliveries(entry), nowNanos);
            // Without explicit acks, each deferred message was withheld, if only before a restart.
            if (context.withheld.isWaiting(message.sequence())
                    || context.config().ackPolicy() != AckPolicy.EXPLICIT) {
                context.withheld.sent(message.sequence(), state.deliveredConsumer());
            }
        } else {
            context.withheldLimit.sent(message.sequence());
            // Without an entry, the message would take the ack floor past withheld ones.
            state.deliver(message.sequence(), epochNanos, context.isAcked() || pending.pendingCount() > 0);
            if (pending.isInRun(message.sequence())) {
                context.recent.add(message.sequence(), message.timeNanos());
            } else {
                entry = pending.find(message.sequence());
            }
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
            if (entry != PendingMessages.NONE) {
                state.ack(entry);
            }
            context.done(message.sequence());
        }
    }
}
