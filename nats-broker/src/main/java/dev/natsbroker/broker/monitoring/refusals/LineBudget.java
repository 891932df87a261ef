package dev.natsbroker.broker.monitoring.refusals;

import java.util.concurrent.TimeUnit;

/** Allows a number of log lines in the minute that begins with the first of them. Not thread-safe. */
final class LineBudget {
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int perMinute;
    private int taken;
    private long startNanos;

    LineBudget(int perMinute) {
        this.perMinute = perMinute;
    }

    boolean take(long nowNanos) {
        if (taken == 0 || nowNanos - startNanos >= MINUTE_NANOS) {
            taken = 0;
            startNanos = nowNanos;
        }
        if (taken == perMinute) {
            return false;
        }
        taken++;
        return true;
    }
}
