package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ClockWatch;
import java.util.concurrent.TimeUnit;

/**
 * How old the messages of a stream are, whatever happens to the wall clock. A message carries the date that the wall clock showed; its age
 * counts in <em>steady</em> time, which is that of the wall clock until somebody sets it, and goes on as if nobody had. Owned by the lane.
 *
 * <p>The store keeps the {@linkplain ClockSteps steps} of the wall clock, so that ages are right after a restart, too. Time stands still for a
 * stream whose server comes back with a clock of the past. Where no steps are known, a date in the future counts as now.
 */
public final class MessageTimes {
    /** Between two looks at both clocks; a smaller step of the wall clock does not matter. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Clocks of two servers differ by less. */
    private static final long AHEAD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Messages from one future are distinguished no finer than this part of the stream's max age, or than an hour. */
    private static final int GROUPS = 32;

    private static final long GROUP_NANOS = TimeUnit.HOURS.toNanos(1);

    private final StreamContext context;
    private final StreamStore store;
    private final BrokerClock clock;
    private final ClockWatch watch;
    private ClockSteps steps = new ClockSteps();
    /** Steady time less the monotonic clock. */
    private long base;
    /** The wall clock less steady time. */
    private long difference;
    /** What the wall clock showed at the last look; beyond all time if the next message has to look. */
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

    /** Goes on with the messages that are there, from an earlier life of the server. */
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

    /** The date of a steady time by the present setting of the wall clock. */
    long date(long steadyNanos) {
        return steadyNanos + difference;
    }

    /** The date that the message with {@code sequence}, the next one, carries. */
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

    /** The wall clock was set: this is noted now, because a crash may come before the next message. */
    public void clockSet() {
        lookedAt = Long.MAX_VALUE;
        stamp(store.lastSequence() + 1);
    }

    /** The message with {@code sequence}, the next one, comes with the date that another server gave it. */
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
        DedupeTable ids = store.ids(); // an id may outlive its message, and expires by the same clock
        long firstId = ids.size() == 0 ? Long.MAX_VALUE : ids.firstSequence();
        steps.forgetBelow(Math.min(store.firstSequence(), firstId));
        steps.add(sequence, difference, latest);
        StreamNote.of(store).withClock(steps.encode()).saveIn(store);
    }

    /** The steady time at which a message was stored that carries {@code dateNanos}. */
    public long storedAt(long sequence, long dateNanos) {
        long steady = steps.steady(sequence, dateNanos);
        return sequence <= recoveredLast ? Math.min(steady, recoveredAt) : steady;
    }

    /** Whether a message was found at the start with a date in the future: those after it may be older. */
    public boolean wasAhead(long sequence, long dateNanos) {
        return sequence <= recoveredLast && steps.steady(sequence, dateNanos) > recoveredAt;
    }

    /** {@code time + duration}, or the end of all time. */
    public static long later(long time, long duration) {
        return duration > Long.MAX_VALUE - Math.max(0, time) ? Long.MAX_VALUE : time + duration;
    }
}
