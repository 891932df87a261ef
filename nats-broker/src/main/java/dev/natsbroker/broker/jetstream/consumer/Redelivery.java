package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the redelivery of pending messages whose ack wait or backoff has expired, or that got a nak. Uses one timer, for the earliest
 * deadline. Times are from {@link PendingClock}. Owned by the lane.
 */
final class Redelivery {
    private static final long[] NO_SEQUENCES = {};
    private static final String GONE = "Unacknowledged message was deleted";
    /** Deadlines this close to each other are coalesced. */
    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ConsumerContext context;
    private final ConsumerExtensions extensions;
    private final ConsumerAdvisories advisories;
    private final Runnable onQueued;
    private final ConsumerState state;
    private final PendingMessages pending;
    private final DueTimes delayed = new DueTimes();
    private final ResettableTimer alarm;
    private long[] expired = NO_SEQUENCES;

    /** @param onQueued is notified when a message is queued for redelivery */
    Redelivery(
            ConsumerContext context, ConsumerExtensions extensions, ConsumerAdvisories advisories, Runnable onQueued) {
        this.context = context;
        this.extensions = extensions;
        this.advisories = advisories;
        this.onQueued = onQueued;
        this.state = context.state;
        this.pending = state.pending();
        this.alarm = new ResettableTimer(context.timers, context.clock, this::ring);
    }

    /** Starts, including any messages that were pending before a restart. */
    void start() {
        context.pendingClock.start(this::clockSet);
        pending.waitLists(Math.max(1, context.config().backoffNanos().size()));
        addDelayed();
        setAlarm(0);
    }

    private void clockSet() {
        delayed.clear();
        addDelayed();
    }

    private void addDelayed() {
        for (int entry = pending.first(); entry != PendingMessages.NONE; entry = pending.next(entry)) {
            if (pending.isDelayed(entry)) {
                delayed.add(pending.due(entry), pending.sequence(entry));
            }
        }
    }

    /** The number of messages that wait for the end of a NAK's delay. */
    int delayedCount() {
        if (delayed.isEmpty()) {
            return 0;
        }
        int count = 0; // the due times have stale entries
        for (int entry = pending.first(); entry != PendingMessages.NONE; entry = pending.next(entry)) {
            count += pending.isDelayed(entry) ? 1 : 0;
        }
        return count;
    }

    /** Applies a changed configuration. */
    void configured() {
        pending.waitLists(Math.max(1, context.config().backoffNanos().size()));
        alarm.cancel();
        setAlarm(0);
    }

    /** Called when no messages are pending any more. */
    void reset() {
        delayed.clear();
        alarm.cancel();
    }

    void stop() {
        alarm.cancel();
    }

    /** Starts the ack wait of a message that was delivered, or reported in progress, at {@code nowNanos} of the monotonic clock. */
    void delivered(int deliveries, long nowNanos) {
        long wait = waitNanos(deliveries - 1);
        if (wait > 0) {
            alarm.at(nowNanos + wait);
        }
    }

    /** The ack wait of messages with {@code list + 1} deliveries; 0 for no timeout. */
    private long waitNanos(int list) {
        ConsumerConfig config = context.config();
        List<Long> backoff = config.backoffNanos();
        if (backoff.isEmpty()) {
            return config.ackWaitNanos();
        }
        return backoff.get(Math.min(list, backoff.size() - 1));
    }

    /** Redelivers a pending message, immediately or after a delay. */
    void nak(int entry, long delayNanos) {
        long now = context.pendingClock.now();
        if (delayNanos > 0) {
            long due = now + delayNanos;
            state.delay(entry, due);
            if (delayed.size() > 2 * pending.pendingCount() + 64) {
                delayed.clear(); // most entries are stale
                addDelayed();
            } else {
                delayed.add(due, pending.sequence(entry));
            }
            alarm.in(delayNanos);
        } else if (!pending.isQueued(entry)) {
            state.delay(entry, now);
            queue(entry);
            onQueued.run();
        }
    }

    /** Redelivers all pending messages, because the receiver has changed. */
    void expireAll() {
        int next;
        for (int entry = pending.first(); entry != PendingMessages.NONE; entry = next) {
            next = pending.next(entry);
            queue(entry);
        }
        onQueued.run();
    }

    private void queue(int entry) {
        if (pending.awaitsAck(entry) && !exhaustIfDone(entry)) {
            pending.enqueue(entry);
        }
    }

    /** Stops redelivering a message that has reached {@code max_deliver}; returns whether it has. */
    boolean exhaustIfDone(int entry) {
        long max = context.config().maxDeliver();
        if (max <= 0 || pending.deliveries(entry) < max) {
            return false;
        }
        context.progress.failed();
        advisories.maxDeliveries(pending.sequence(entry), pending.deliveries(entry));
        if (!extensions.deadLetter(entry, TermReason.MAX_DELIVER)) {
            context.exhaust(entry);
        }
        return true;
    }

    /** Called when a pending or exhausted message was removed from the stream. */
    void gone(int entry) {
        // A later conversion could reuse the handle while a caller that is reading the message still has it.
        pending.convertRuns();
        if (entry >= pending.limit() || !pending.isUsed(entry)) {
            return; // it was damaged, and the read has removed it
        }
        long sequence = pending.sequence(entry);
        boolean wasPending = pending.isPending(entry) && !pending.isDeferred(entry);
        long consumerSequence = pending.consumerSequence(entry);
        int deliveries = pending.deliveries(entry);
        context.drop(entry, "it was removed from the stream");
        if (wasPending) {
            advisories.terminated(consumerSequence, sequence, deliveries, GONE);
        }
    }

    /** Called after a recovery, with the first sequence of the stream. */
    void goneBefore(long first) {
        int next;
        for (int entry = pending.first();
                entry != PendingMessages.NONE && pending.sequence(entry) < first;
                entry = next) {
            next = pending.next(entry);
            if (state.kept(pending.sequence(entry)) == null) {
                gone(entry);
            }
        }
    }

    private void ring() {
        long now = context.pendingClock.now();
        int count = takeExpired(now);
        Arrays.sort(expired, 0, count);
        for (int i = 0; i < count; i++) {
            int entry = pending.find(expired[i]);
            if (entry != PendingMessages.NONE && pending.isPending(entry)) {
                queue(entry);
            }
        }
        setAlarm(SLACK_NANOS);
        if (count > 0) {
            onQueued.run();
        }
    }

    private int takeExpired(long now) {
        int count = 0;
        while (!delayed.isEmpty() && delayed.firstDue() <= now) {
            int entry = pending.find(delayed.firstSequence());
            if (isCurrent(entry)) {
                context.progress.retryDue();
                count = addExpired(count, entry);
            }
            delayed.removeFirst();
        }
        for (int list = 0; list < pending.waitLists(); list++) {
            long wait = waitNanos(list);
            int entry = pending.waitHead(list);
            while (wait > 0 && entry != PendingMessages.NONE && pending.time(entry) + wait <= now) {
                count = addExpired(count, entry);
                pending.unlist(entry);
                entry = pending.waitHead(list);
            }
        }
        return count;
    }

    private boolean isCurrent(int entry) {
        return entry != PendingMessages.NONE && pending.isDelayed(entry) && pending.due(entry) == delayed.firstDue();
    }

    private int addExpired(int count, int entry) {
        if (count == expired.length) {
            expired = Arrays.copyOf(expired, count * 2 + 1);
        }
        expired[count] = pending.sequence(entry);
        return count + 1;
    }

    private void setAlarm(long soonest) {
        long now = context.pendingClock.now();
        long earliest = delayed.isEmpty() ? Long.MAX_VALUE : delayed.firstDue();
        for (int list = 0; list < pending.waitLists(); list++) {
            int entry = pending.waitHead(list);
            long wait = waitNanos(list);
            if (entry != PendingMessages.NONE && wait > 0) {
                earliest = Math.min(earliest, pending.time(entry) + wait);
            }
        }
        if (earliest != Long.MAX_VALUE) {
            alarm.in(Math.max(soonest, earliest - now));
        }
    }
}
