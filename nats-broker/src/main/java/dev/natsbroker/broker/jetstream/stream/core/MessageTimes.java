package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.store.MessageIdTable;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ClockWatch;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the age of a stream's messages independently of changes to the wall clock. A message carries a wall clock timestamp, but its age is
 * measured in <em>steady</em> time, which equals the wall clock until that is stepped, and then continues unaffected. Owned by the lane.
 *
 * <p>The store persists the {@linkplain ClockSteps steps} of the wall clock, so that ages are also correct after a restart. If the server
 * restarts with a clock in the past, time stands still for the stream. Where no steps are known, a future timestamp counts as now.
 */
public final class MessageTimes {
    /** The interval between comparisons of the two clocks; a smaller step of the wall clock does not matter. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The tolerated clock skew between two servers. */
    private static final long AHEAD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Future timestamps are grouped with a resolution of this fraction of the stream's max age, or an hour. */
    private static final int GROUPS = 32;

    private static final long GROUP_NANOS = TimeUnit.HOURS.toNanos(1);

    private final StreamContext context;
    private final StreamStore store;
    private final BrokerClock clock;
    private final ClockWatch watch;
    private ClockSteps steps = new ClockSteps();
    /** Steady time minus the monotonic clock. */
    private long base;
    /** The wall clock minus steady time. */
    private long difference;
    /** The wall clock at the last comparison; the maximum value forces the next message to compare. */
    private long lookedAt = Long.MAX_VALUE;

    private long recoveredLast;
    private long recoveredAt;

    public MessageTimes(StreamContext context) {
        this.context = context;
        this.store = context.store();
        this.clock = context.services().clock();
        this.watch = new ClockWatch(clock);
        this.base = clock.epochNanos() - clock.nanoTime();
    }

    /** Resumes with the messages stored by an earlier run of the server. */
    public void recover() {
        byte[] note = StreamNote.of(store).clock();
        recoveredLast = store.lastSequence();
        steps = ClockSteps.decode(note, recoveredLast + 1);
        watch.movedNanos();
        long date = clock.epochNanos();
        recoveredAt = date - steps.lastDifference();
        if (note.length > 0) {
            recoveredAt = Math.max(recoveredAt, steps.steady(recoveredLast, store.lastTimeNanos()));
        }
        base = recoveredAt - clock.nanoTime();
        difference = date - recoveredAt;
        lookedAt = Long.MAX_VALUE;
    }

    /** The steady time now, in nanoseconds. */
    public long now() {
        return clock.nanoTime() + base;
    }

    /** Converts a steady time to a wall clock time, by the clock's current setting. */
    long date(long steadyNanos) {
        return steadyNanos + difference;
    }

    /** The timestamp for the next message, which has {@code sequence}. */
    public long stamp(long sequence) {
        long date = clock.epochNanos();
        if (date >= lookedAt && date - lookedAt <= LOOK_NANOS) {
            return date;
        }
        long moved = watch.movedNanos(clock.nanoTime(), date);
        difference += moved;
        if (difference != steps.lastDifference() || steps.lastLatest() != Long.MAX_VALUE) {
            step(sequence, Long.MAX_VALUE);
        }
        lookedAt = moved == 0 ? date : clock.epochNanos();
        return lookedAt;
    }

    /** Records a step of the wall clock immediately, because a crash may occur before the next message. */
    public void clockSet() {
        lookedAt = Long.MAX_VALUE;
        stamp(store.lastSequence() + 1);
    }

    /** Records that the next message, {@code sequence}, has a timestamp from another server. */
    public void copied(long sequence, long dateNanos) {
        boolean wasAhead = steps.lastLatest() != Long.MAX_VALUE;
        if (dateNanos <= lookedAt && lookedAt != Long.MAX_VALUE && !wasAhead) {
            return;
        }
        lookedAt = clock.epochNanos();
        difference += watch.movedNanos(clock.nanoTime(), lookedAt);
        long now = now();
        boolean ahead = dateNanos - difference > now + AHEAD_NANOS;
        if (difference != steps.lastDifference() || ahead != wasAhead || ahead && now > steps.lastLatest()) {
            long maxAge = context.config().maxAgeNanos();
            long group = maxAge > 0 ? Math.max(AHEAD_NANOS, maxAge / GROUPS) : GROUP_NANOS;
            step(sequence, ahead ? now + group : Long.MAX_VALUE);
        }
    }

    private void step(long sequence, long latest) {
        MessageIdTable ids = store.ids(); // an id may outlive its message, and expires by the same clock
        long firstId = ids.size() == 0 ? Long.MAX_VALUE : ids.firstSequence();
        steps.forgetBelow(Math.min(store.firstSequence(), firstId));
        steps.add(sequence, difference, latest);
        StreamNote.of(store).withClock(steps.encode()).saveIn(store);
    }

    /** The steady time at which a message with the timestamp {@code dateNanos} was stored. */
    public long storedAt(long sequence, long dateNanos) {
        long steady = steps.steady(sequence, dateNanos);
        return sequence <= recoveredLast ? Math.min(steady, recoveredAt) : steady;
    }

    /** Whether a message had a future timestamp at startup, so that later messages may be older. */
    public boolean wasAhead(long sequence, long dateNanos) {
        return sequence <= recoveredLast && steps.steady(sequence, dateNanos) > recoveredAt;
    }

    /** {@code time + duration}, saturating on overflow. */
    public static long later(long time, long duration) {
        return duration > Long.MAX_VALUE - Math.max(0, time) ? Long.MAX_VALUE : time + duration;
    }
}
