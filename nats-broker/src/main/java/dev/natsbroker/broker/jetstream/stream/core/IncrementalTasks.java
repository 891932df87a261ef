package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.lane.Lane;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the long-running tasks of a lane's streams. A short task completes immediately; the others continue in steps, round-robin, so that
 * together they take at most a few milliseconds before the lane's thread handles its other work. Owned by the lane.
 */
public final class IncrementalTasks {
    /**
     * The budget of one turn, in the units of {@link IncrementalTask#step}: about a millisecond, and a few milliseconds in a server that has
     * just started.
     */
    public static final int TURN = 2_048;

    /** The budget of a first step even when the turn is used up, because that step determines the scope of a task. */
    private static final int LEAST = 16;

    private final Lane lane;
    private final Deque<IncrementalTask> waiting = new ArrayDeque<>();
    private int left = TURN;
    private boolean isScheduled;

    /** Creates the task runner of {@code lane}. */
    public IncrementalTasks(Lane lane) {
        this.lane = lane;
    }

    /** Starts {@code work} and runs its first step before returning. An exception ends the task and is reported as a failure of the lane. */
    public void begin(IncrementalTask work) {
        if (!step(work, Math.max(LEAST, left))) {
            waiting.add(work);
        }
        goOnLater();
    }

    /** Like {@link #begin}; the result completes when the task has ended, even if by an exception. */
    public CompletableFuture<Void> complete(IncrementalTask task) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        begin(work -> {
            int left = work;
            try {
                left = task.step(work);
                return left;
            } finally {
                if (left > 0) {
                    ended.complete(null);
                }
            }
        });
        return ended;
    }

    /** Whether there is something left to do in the next batch. */
    public boolean isGoingOn() {
        return !waiting.isEmpty();
    }

    /** Returns whether the task is done. */
    private boolean step(IncrementalTask work, int most) {
        int before = left;
        left = 0; // no budget for tasks that this one starts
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
