package dev.natsbroker.broker.lane;

import dev.natsbroker.broker.runtime.Timers;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a lane leaves its event loop, so that its disk calls do not hold up the loop's connections, and when it returns: on a thread of its own,
 * each message costs two more thread hops. Owned by the lane, except where noted.
 */
final class Relocation {
    /** A lane returns when it has had no reason to be away for this long, or up to twice as long. */
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The waits of one period that prove a slow disk. A pause of the JVM or a busy processor also prolongs a call now and then. */
    private static final long WAITED_NANOS_MAX = PERIOD_NANOS / 10;

    private final LaneHost host;
    private final Timers timers;
    private volatile boolean isPermanent;
    private boolean isAway;
    private boolean isStillNeeded;
    private long waitedNanos;

    Relocation(LaneHost host, Timers timers) {
        this.host = host;
        this.timers = timers;
    }

    /** Thread-safe. */
    void leaveForGood() {
        isPermanent = true;
        host.relocate();
    }

    void leaveForAWhile() {
        isStillNeeded = isAway;
        if (!isAway) {
            isAway = true;
            host.relocate();
            timers.after(REVIEW_NANOS, this::review);
        }
    }

    void waited(long nanos) {
        if (waitedNanos == 0) {
            timers.after(PERIOD_NANOS, () -> waitedNanos = 0);
        }
        waitedNanos += nanos;
        if (waitedNanos >= WAITED_NANOS_MAX) {
            leaveForAWhile();
        }
    }

    private void review() {
        if (isStillNeeded) {
            isStillNeeded = false;
            timers.after(REVIEW_NANOS, this::review);
        } else {
            isAway = false;
            host.returnIf(() -> !isPermanent && !isAway);
        }
    }
}
