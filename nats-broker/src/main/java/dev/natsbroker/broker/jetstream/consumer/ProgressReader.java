package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.PendingMessages;

/** Passes a consumer's state to its {@link ProgressTracker}, around each round and when monitoring asks. Used on the lane. */
record ProgressReader(
        ConsumerContext context, PullRequests requests, PushDelivery push, PendingCount pendingCount, Pause pause) {

    /** Returns the time of the round. */
    long beginRound() {
        long now = context.clock.nanoTime();
        observe(now);
        return now;
    }

    private void observe(long now) {
        ProgressTracker progress = context.progress;
        progress.client(now, context.config().isPush() ? push.isOpen() : !requests.isEmpty());
        progress.awaitsAck(now, context.ackPending() > 0 && !pause.stopsDelivery());
    }

    void endRound(long now) {
        observe(now);
        if (context.progress.isSampleDue(now)) {
            context.progress.sample(now, backlog());
        }
    }

    ConsumerProgress read() {
        long now = context.clock.nanoTime();
        endRound(now);
        PendingMessages pending = context.state.pending();
        int oldest = pending.first();
        boolean awaitsAck = oldest != PendingMessages.NONE && pending.awaitsAck(oldest);
        return context.progress.figures(now, backlog(), awaitsAck ? pending.deliveries(oldest) : 0);
    }

    private long backlog() {
        return pendingCount.value() + context.state.pending().pendingCount();
    }
}
