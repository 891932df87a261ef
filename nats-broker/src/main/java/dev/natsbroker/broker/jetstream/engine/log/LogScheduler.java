package dev.natsbroker.broker.jetstream.engine.log;

import dev.natsbroker.broker.lane.Lane;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Shares a replicated log fairly among its streams. Entries commit in order, so a stream waits for everything that others logged before it.
 * While the log is shared, messages that do not fit into the next block therefore wait in the backlog of their {@linkplain StreamQuantum
 * stream}, and the backlogs are served by deficit round robin. Owned by the lane, except where noted.
 */
public final class LogScheduler {
    /** The byte budget for one batch of the lane. Messages that are rejected or only staged fill no block, but must not block the lane either. */
    private static final int STEP_BYTES = 512 << 10;

    private final Lane lane;
    private final LogWindow window;
    private final BacklogSpace space;

    /** The streams that have a backlog; the first is served next. */
    private final Deque<StreamQuantum> waiting = new ArrayDeque<>();

    private final Runnable fillBlock = this::fillBlock;
    private boolean isScheduled;
    private boolean isDoubtReviewed;
    private boolean isInDoubt;
    private boolean isClosed;
    private volatile boolean isCongested;

    public LogScheduler(Lane lane, LogWindow window, BacklogSpace space) {
        this.lane = lane;
        this.window = window;
        this.space = space;
    }

    /** Creates the share of a new stream. */
    public StreamQuantum newShare() {
        return new StreamQuantum(this, window, space);
    }

    /** Whether any stream may log now, without overtaking one that waits. */
    boolean isOpen() {
        return waiting.isEmpty() && (!window.isShared() || !window.isBlockFull()) || isClosed;
    }

    /** Whether messages have to wait in their backlogs, from where they can still reach another leader. Reads the clock once for each batch. */
    boolean isInDoubt() {
        if (!isDoubtReviewed) {
            isDoubtReviewed = true;
            isInDoubt = window.isInDoubt();
        }
        return isInDoubt && !isClosed;
    }

    /** A stream that has the log to itself may use the whole uncommitted window, which a high-latency link needs. */
    private boolean admitsBacklog() {
        return !waiting.isEmpty()
                && !(window.isShared() ? window.isBlockFull() : window.isOverloaded())
                && !isInDoubt();
    }

    /** Called when a stream gets a backlog. */
    void enqueue(StreamQuantum share) {
        waiting.add(share);
    }

    /** Whether the publishers of busy streams have to pause. Thread-safe. */
    boolean isCongested() {
        return isCongested;
    }

    /** Called at the end of each batch, when the log has sent what it can. */
    void review() {
        isDoubtReviewed = false;
        space.review();
        boolean congested = window.isOverloaded() || space.isCrowded();
        if (isCongested != congested) {
            isCongested = congested;
        }
        if (!isScheduled && admitsBacklog()) {
            isScheduled = true;
            lane.executeNext(fillBlock);
        }
        isDoubtReviewed = false;
    }

    private void fillBlock() {
        isScheduled = false;
        for (long left = STEP_BYTES; left > 0 && admitsBacklog(); ) {
            left -= serveFirst();
        }
    }

    /** Returns the size of the message that was delivered; 0 if the turn has passed to the next stream instead. */
    private long serveFirst() {
        StreamQuantum first = waiting.element();
        if (first.endTurnIfUsed()) {
            waiting.add(waiting.remove());
            return 0;
        }
        long size = first.deliverFirst(lane);
        if (!first.hasBacklog()) {
            waiting.remove();
        }
        return size;
    }

    /** Delivers the whole backlog of one stream, out of turn. */
    void serveAll(StreamQuantum share) {
        waiting.remove(share);
        while (share.hasBacklog()) {
            share.deliverFirst(lane);
        }
    }

    /** Called when the log closes, after its streams have stopped: they hold or reject the messages that still wait, and all later ones. */
    public void close() {
        isClosed = true;
        while (!waiting.isEmpty()) {
            serveFirst();
        }
        space.review();
    }
}
