package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.lane.Lane;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * What the streams of a lane have to do that is too long for one go. What is short is done at once; the rest goes on in steps, in turns, so
 * that all long work together takes a few milliseconds at most before the lane's thread handles everything else. Owned by the lane.
 */
public final class IncrementalTasks {
    /** The work of one turn, in the units of {@link IncrementalTask#step}: about a millisecond, and a few of them in a server that has just started. */
    public static final int TURN = 2_048;

    /** So much is done at once even when the turn is over: the first step decides what belongs to a work. */
    private static final int LEAST = 16;

    private final Lane lane;
    private final Deque<IncrementalTask> waiting = new ArrayDeque<>();
    private int left = TURN;
    private boolean isScheduled;

    /** The long work of {@code lane}. */
    public IncrementalTasks(Lane lane) {
        this.lane = lane;
    }

    /** Begins {@code work}, whose first step is done when this returns. What it throws ends it and is reported as a failure of the lane. */
    public void begin(IncrementalTask work) {
        if (!step(work, Math.max(LEAST, left))) {
            waiting.add(work);
        }
        goOnLater();
    }

    /** Whether there is something left to do in the next batch. */
    public boolean isGoingOn() {
        return !waiting.isEmpty();
    }

    /** Returns whether that was all. */
    private boolean step(IncrementalTask work, int most) {
        int before = left;
        left = 0; // for what it begins itself
        int[] rest = {most};
        lane.runSafely(() -> rest[0] = work.step(most));
        left = Math.max(0, before - most + rest[0]);
        return rest[0] > 0;
    }

    private void goOnLater() {
        if (!isScheduled && (left == 0 || !waiting.isEmpty())) {
            isScheduled = true;
            lane.executeNext(this::turn);
        }
    }

    private void turn() {
        isScheduled = false;
        left = TURN;
        while (left > 0 && !waiting.isEmpty()) {
            IncrementalTask work = waiting.remove();
            if (!step(work, left)) {
                waiting.add(work);
            }
        }
        goOnLater();
    }
}
