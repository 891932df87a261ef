package dev.natsbroker.broker.jetstream.stream.core;

import java.time.Duration;

/**
 * Measures for how long work has waited while none has completed. It compares a counter whenever its owner looks, so it costs nothing for
 * each message, and never overstates. Owned by the lane.
 */
public final class Stall {

    private boolean wasWaiting;
    private long completed;
    private long since;

    /** Returns whether the stall goes on: work has waited since the last call, and the count of completed work is the same. */
    public boolean observe(long now, boolean isWaiting, long completedNow) {
        boolean goesOn = wasWaiting && isWaiting && completedNow == completed;
        if (!goesOn) {
            since = now;
        }
        wasWaiting = isWaiting;
        completed = completedNow;
        return goesOn;
    }

    /** Its length at the time of the last {@link #observe}. */
    public Duration lengthAt(long now) {
        return Duration.ofNanos(now - since);
    }
}
