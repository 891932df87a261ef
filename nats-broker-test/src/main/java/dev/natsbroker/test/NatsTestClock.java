package dev.natsbroker.test;

import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Duration;
import java.time.Instant;

/**
 * The clock of a broker that runs in virtual time ({@code @EmbeddedNats(virtualTime = true)}). It stands still until a test advances it, so
 * tests need not wait for ack waits, redelivery delays, TTLs, maximum ages and duplicate windows.
 *
 * <p>Only the broker uses this clock. Clients run in real time, so their requests time out as usual. Thread-safe; concurrent advances are
 * serialized.
 *
 * @since 0.1.0
 */
public final class NatsTestClock {
    /** Maximum number of steps per advance, regardless of how many timers are due. */
    private static final long STEPS_MAX = 100;

    private final ManualClock clock;
    private final Settlement settlement;
    private final Object moving = new Object();

    NatsTestClock(ManualClock clock, TestBroker broker) {
        this.clock = clock;
        this.settlement = new Settlement(broker.cluster());
    }

    /** The broker's current time, which starts at the real time of the broker's start. */
    public Instant now() {
        return clock.now();
    }

    /**
     * Advances the broker's clock by {@code time}, from one timer to the next. Returns when all work that became due is done and its output
     * has been written to the client sockets. Only messages that the broker has already received are taken into account, so a client that
     * publishes without waiting for a reply must flush first.
     *
     * @throws IllegalArgumentException if {@code time} is negative
     */
    public void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("Cannot move the clock by " + time + ": time only goes forward");
        }
        synchronized (moving) {
            long left = time.toNanos();
            long shortest = Math.max(1, left / STEPS_MAX);
            long untilDue = settlement.await();
            while (left > 0) {
                long step = Math.min(left, Math.max(shortest, untilDue));
                clock.advance(Duration.ofNanos(step));
                left -= step;
                untilDue = settlement.await();
            }
        }
    }
}
