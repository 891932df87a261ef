package dev.natsbroker.broker.vitals;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ClockWatch;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongBinaryOperator;

/**
 * The clock of JetStream in a cluster: the machine's, plus the correction that {@link PeerClocks} finds. One server stamps a message and another
 * expires it, so they need the same time. Thread-safe.
 *
 * <p>A jump of the machine's clock is cancelled out by the very reading that sees it, and takes effect only when a majority has jumped too.
 */
public final class AgreedClock implements BrokerClock {
    /** Clocks that differ by no more are the same. */
    public static final Duration TOLERANCE = Duration.ofSeconds(10);

    /** A reading this close to the last comparison is no jump, so a message costs no reading of the monotonic clock. */
    private static final long COMPARE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Setting(long comparedAt, long correction) {}

    private final BrokerClock machine;
    private final Object lock = new Object();
    private final ClockWatch watch;
    private volatile Setting setting;

    public AgreedClock(BrokerClock machine) {
        this.machine = machine;
        this.watch = new ClockWatch(machine);
        this.setting = new Setting(machine.epochNanos(), 0);
    }

    /** The clock without the correction. */
    public BrokerClock machine() {
        return machine;
    }

    @Override
    public long epochNanos() {
        Setting known = setting;
        long date = machine.epochNanos();
        if (Math.abs(date - known.comparedAt) <= COMPARE_NANOS) {
            return date + known.correction;
        }
        Setting compared = compare();
        return compared.comparedAt + compared.correction;
    }

    private Setting compare() {
        synchronized (lock) {
            long correction = setting.correction;
            long date;
            long moved;
            do { // until a reading is known to be from after the last jump
                date = machine.epochNanos();
                moved = watch.movedNanos();
                if (correction != 0 || Math.abs(moved) > TOLERANCE.toNanos()) {
                    correction -= moved;
                }
            } while (Math.abs(moved) > TOLERANCE.toNanos());
            setting = new Setting(date, correction);
            return setting;
        }
    }

    /** What is added to the machine's clock. */
    long correctionNanos() {
        return compare().correction;
    }

    /** Sets the correction to what a function makes of the machine's time and the present correction, without a jump in between. */
    void correct(LongBinaryOperator decision) {
        synchronized (lock) {
            Setting before = compare();
            setting = new Setting(before.comparedAt, decision.applyAsLong(before.comparedAt, before.correction));
        }
    }

    @Override
    public Instant now() {
        return Instant.ofEpochSecond(0, epochNanos());
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    @Override
    public AutoCloseable onAdvance(Runnable listener) {
        return machine.onAdvance(listener);
    }
}
