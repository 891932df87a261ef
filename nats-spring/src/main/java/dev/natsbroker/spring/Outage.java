package dev.natsbroker.spring;

import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.apiguardian.api.API;

/**
 * The waits of a thread that repeats one call while something that it needs is down. Each is twice as long as the one before. Owned by that
 * thread, but any thread may ask for its times.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class Outage {
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(30);
    private static final Duration STOP_CHECK = Duration.ofMillis(50);

    private final NatsClock clock;
    private final Instant since = Instant.now();
    private final long sinceNanos;
    private long failures;

    /** Begins with the first failure. */
    public Outage(NatsClock clock) {
        this.clock = clock;
        this.sinceNanos = clock.nanoTime();
    }

    /** The delay after so many failures. It doubles from {@code first} up to 30 seconds, and a longer {@code first} stays as it is. */
    public static Duration delayAfter(long failures, Duration first) {
        if (first.compareTo(LONGEST_DELAY) >= 0) {
            return first;
        }
        double nanos = Math.scalb((double) first.toNanos(), Math.clamp(failures - 1, 0, Long.SIZE));
        return Duration.ofNanos((long) Math.min(nanos, LONGEST_DELAY.toNanos()));
    }

    /** Waits until the next call is due; returns false as soon as {@code mayWait} does. */
    public boolean awaitNextCall(BooleanSupplier mayWait) throws InterruptedException {
        long deadline = clock.deadlineAfter(delayAfter(++failures, FIRST_DELAY));
        while (mayWait.getAsBoolean()) {
            Duration left = clock.timeUntil(deadline);
            if (left.isZero()) {
                return true;
            }
            clock.sleep(left.compareTo(STOP_CHECK) < 0 ? left : STOP_CHECK);
        }
        return false;
    }

    public Instant since() {
        return since;
    }

    public Duration duration() {
        return Duration.ofNanos(clock.nanoTime() - sinceNanos);
    }
}
