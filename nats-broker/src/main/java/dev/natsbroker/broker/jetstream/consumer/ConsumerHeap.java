package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What the readers of one consumer make it hold of the {@link HeapBudget}. It may always have a few of each, so it never stops. Owned by the lane. */
final class ConsumerHeap {
    /** An entry, and its copy in a checkpoint. */
    private static final long PENDING_BYTES = 120;

    private static final int PENDING_MIN = 16;

    /** Smaller changes are not counted, so that most pull requests touch nothing that lanes share. */
    private static final long STEP_BYTES = 1024;

    /** An empty table is kept this long, so that a busy consumer does not allocate one for each batch. */
    private static final long SHRINK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ConsumerContext context;
    private final HeapBudget.Share ofPending;
    private final HeapBudget.Share ofRequests;
    private Timers.@Nullable Timer shrinkTimer;

    ConsumerHeap(ConsumerContext context) {
        this.context = context;
        this.ofPending = context.host.heap().newShare();
        this.ofRequests = context.host.heap().newShare();
    }

    /** Whether one more message may be pending; reports it if not. */
    boolean admitsPending() {
        PendingMessages pending = context.state.pending();
        boolean inRuns = pending.hasRuns();
        if (inRuns ? pending.roomInRuns() > 0 : !pending.isAtCapacity() || pending.capacity() < PENDING_MIN) {
            return true;
        }
        countPending();
        return admits(ofPending, ofPending.held(), "delivers no new messages: ", "its unacknowledged messages");
    }

    /** How many of the wanted messages may be pending in runs. They count like entries, which they can become at any time. */
    int roomInRuns(int wanted) {
        PendingMessages pending = context.state.pending();
        if (wanted <= pending.roomInRuns()) {
            return wanted;
        }
        countPending();
        return ofPending.admits((pending.runCapacity() + 2L * wanted) * PENDING_BYTES) ? wanted : pending.roomInRuns();
    }

    void countPending() {
        PendingMessages pending = context.state.pending();
        ofPending.set(context.isOpen ? ((long) pending.capacity() + pending.runCapacity()) * PENDING_BYTES : 0);
        if (!context.isOpen) {
            context.timers.cancel(shrinkTimer);
            shrinkTimer = null;
        } else if (shrinkTimer == null && pending.canShrink()) {
            shrinkTimer = context.timers.after(SHRINK_NANOS, this::shrink);
        }
    }

    private void shrink() {
        shrinkTimer = null;
        if (context.state.pending().canShrink()) {
            context.state.pending().shrink();
            context.recent.shrink();
        }
        countPending();
    }

    /** Whether one more pull request may wait; reports it if not. */
    boolean admitsRequest() {
        return ofRequests.held() == 0 || admits(ofRequests, STEP_BYTES, "refuses a pull request: ", "those that wait");
    }

    void countRequests(long bytes) {
        ofRequests.set(bytes / STEP_BYTES * STEP_BYTES);
    }

    private boolean admits(HeapBudget.Share share, long bytes, String refusal, String holders) {
        if (share.admits(bytes)) {
            return true;
        }
        context.refused(Level.WARN, RefusalCause.HEAP_LIMIT, refusal + share.shortage(holders));
        return false;
    }
}
