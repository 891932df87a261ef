package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Detects when a consumer has exceeded its inactive threshold. Owned by the lane. */
final class Inactivity {
    private static final long JITTER_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    private final ConsumerContext context;
    private final PullRequests requests;
    private final PushDelivery push;
    private final Runnable onInactive;
    private final ResettableTimer alarm;
    private long thresholdNanos;

    Inactivity(ConsumerContext context, PullRequests requests, PushDelivery push, Runnable onInactive) {
        this.context = context;
        this.requests = requests;
        this.push = push;
        this.onInactive = onInactive;
        this.alarm = new ResettableTimer(context.timers, context.clock, this::look);
    }

    /** Starts monitoring, or restarts it after a configuration change. */
    void configured() {
        ConsumerConfig config = context.config();
        alarm.cancel();
        thresholdNanos = config.inactiveThresholdNanos();
        if (thresholdNanos > 0) {
            if (!config.isPush()) {
                thresholdNanos += JITTER_MIN_NANOS + context.random.nextLong(JITTER_NANOS);
            }
            alarm.in(thresholdNanos);
        }
    }

    /** Restarts the threshold after acks have arrived, which may also end the wait for pending messages. */
    void acknowledged(long nowNanos) {
        requests.touch(nowNanos);
        if (thresholdNanos > 0) {
            alarm.in(thresholdNanos);
        }
    }

    void stop() {
        alarm.cancel();
    }

    private void look() {
        long wait = context.config().isPush() ? pushWait() : pullWait();
        if (wait > 0) {
            alarm.in(wait);
        } else {
            onInactive.run();
        }
    }

    private long pushWait() {
        return push.isOpen() || requests.count() > 0
                ? thresholdNanos
                : Math.max(leftSince(push.lostNanos()), leftSince(requests.lastActiveNanos()));
    }

    private long pullWait() {
        if (requests.count() > 0) { // first: a request that expires here is activity
            return thresholdNanos;
        }
        long left = leftSince(requests.lastActiveNanos());
        return left > 0 ? left : pendingWait();
    }

    private long leftSince(long activeNanos) {
        return thresholdNanos - (context.clock.nanoTime() - activeNanos);
    }

    /** A client that is processing a message may be silent until its ack wait expires. */
    private long pendingWait() {
        PendingMessages pending = context.state.pending();
        List<Long> backoff = context.config().backoffNanos();
        long now = context.pendingClock.now();
        long wait = 0;
        for (int entry = pending.first(); entry != PendingMessages.NONE; entry = pending.next(entry)) {
            long ackWait = backoff.isEmpty()
                    ? context.config().ackWaitNanos()
                    : backoff.get(Math.min(pending.deliveries(entry), backoff.size()) - 1);
            wait = Math.max(wait, pending.time(entry) + ackWait + thresholdNanos - now);
        }
        return wait;
    }
}
