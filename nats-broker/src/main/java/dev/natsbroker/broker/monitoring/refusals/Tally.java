package dev.natsbroker.broker.monitoring.refusals;

import dev.natsbroker.broker.monitoring.refusals.RecentRefusals.Streak;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.runtime.Moment;
import java.util.concurrent.TimeUnit;

/** Counts the refusals that concern the same thing, by the minute, and those whose lines were left out. Guarded by its {@link CauseCounts}. */
final class Tally {
    private static final int MINUTES = (int) RecentRefusals.PERIOD.toMinutes();
    private static final int LINES_PER_MINUTE = 10;

    private final long[] byMinute = new long[MINUTES];
    private final LineBudget lines = new LineBudget(LINES_PER_MINUTE);
    private final Moment first;
    private Moment latest;
    private Refusal last;
    private long streakCount;
    private long streakSeconds;

    Tally(Refusal refusal, Moment now) {
        this.first = now;
        this.latest = now;
        this.last = refusal;
    }

    static long minuteOf(Moment moment) {
        return Math.floorDiv(moment.nanoTime(), TimeUnit.MINUTES.toNanos(1));
    }

    void add(Refusal refusal, Moment now) {
        long minute = minuteOf(now);
        for (long passed = minuteOf(latest) + 1; passed <= minute; passed++) {
            byMinute[Math.floorMod(passed, MINUTES)] = 0;
        }
        byMinute[Math.floorMod(minute, MINUTES)] += refusal.count();
        extendStreak(refusal.count(), now);
        latest = now;
        last = refusal;
    }

    private void extendStreak(long count, Moment now) {
        if (hasPaused(now)) {
            streakCount = 0;
            streakSeconds = 0;
        }
        if (streakSeconds == 0 || secondOf(now) != secondOf(latest)) {
            streakSeconds++;
        }
        streakCount += count;
    }

    private static long secondOf(Moment moment) {
        return TimeUnit.NANOSECONDS.toSeconds(moment.nanoTime());
    }

    private boolean hasPaused(Moment now) {
        return now.nanoTime() - latest.nanoTime() >= Streak.PAUSE.toNanos();
    }

    boolean isOver(Moment now) {
        return minuteOf(now) - minuteOf(latest) >= MINUTES;
    }

    LineBudget lines() {
        return lines;
    }

    RecentRefusals at(Moment now) {
        long count = 0;
        for (long minute = minuteOf(now) - MINUTES + 1; minute <= minuteOf(latest); minute++) {
            count += byMinute[Math.floorMod(minute, MINUTES)];
        }
        Streak streak = hasPaused(now) ? Streak.NONE : new Streak(streakCount, streakSeconds);
        return new RecentRefusals(last, count, first.dateAt(now), latest.dateAt(now), streak);
    }
}
