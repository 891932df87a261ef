package dev.natsbroker.broker.link;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Timers;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Detects a stale connection and measures its round-trip time: sends PINGs and counts those that have no PONG. Owned by the connection's
 * event loop.
 */
public final class Liveness {
    /** Activity replaces a PING only while the measured round-trip time is younger than this. */
    private static final long RTT_VALID_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final long LOGIN_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The connection of a client or of a server. */
    public interface Target {
        /** The time between two PINGs. */
        long pingIntervalNanos();

        /** How many PINGs may be unanswered. */
        int pingMax();

        /** The timer has fired; a PING may follow. */
        default void pingTimerFired() {}

        /** Whether a rate limit or a full link has delayed its input since the previous call, so that a PONG may be unread. */
        default boolean wasThrottled() {
            return false;
        }

        /** Whether a backlog that makes progress may hold the PINGs or their PONGs. */
        default boolean isBacklogged() {
            return false;
        }

        /** Whether its login is being checked: a client library expects the result next, and no PONG would be read. */
        default boolean isLoggingIn() {
            return false;
        }

        /** Sends a PING and flushes. */
        void sendPing();

        /** Too many PINGs are unanswered: closes the connection. */
        void closeAsStale();
    }

    private final Target target;
    private final BrokerClock clock;
    private final Timers timers;
    private Timers.@Nullable Timer timer;
    private int unanswered;
    private boolean isFirstPingSent;
    private boolean isStopped;
    private long startNanos;
    private long pingSentNanos;
    private long rttMeasuredNanos;
    private volatile long rttNanos;
    private volatile long lastActivityNanos;

    /** Sends nothing before {@link #start} or {@link #pingSoon}. */
    public Liveness(Target target, BrokerClock clock, Timers timers) {
        this.target = target;
        this.clock = clock;
        this.timers = timers;
        this.lastActivityNanos = clock.nanoTime();
        this.startNanos = lastActivityNanos;
    }

    /** Schedules the first PING after a full interval. */
    public void start() {
        startNanos = clock.nanoTime();
        schedule(target.pingIntervalNanos());
    }

    /** Takes the time since {@link #start} as the round-trip time, unless one was measured. */
    public void estimateRtt() {
        if (rttNanos == 0) {
            rttMeasuredNanos = clock.nanoTime();
            rttNanos = rttMeasuredNanos - startNanos;
        }
    }

    /** Schedules the first PING after {@code delayNanos} or the interval, whichever is shorter, plus up to a fifth of jitter. */
    public void pingSoon(long delayNanos, RandomGenerator random) {
        if (!isFirstPingSent) {
            long delay = Math.min(target.pingIntervalNanos(), delayNanos);
            schedule(delay + random.nextLong(Math.max(1, delay / 5)));
        }
    }

    /** The interval may have changed. */
    public void settingsChanged() {
        if (isFirstPingSent) {
            schedule(target.pingIntervalNanos());
        }
    }

    private void schedule(long delayNanos) {
        if (!isStopped) {
            timers.cancel(timer);
            timer = timers.after(delayNanos, this::fire);
        }
    }

    private void fire() {
        if (target.isLoggingIn()) {
            schedule(LOGIN_WAIT_NANOS);
            return;
        }
        target.pingTimerFired();
        if (target.wasThrottled()) {
            unanswered = 0;
        } else if (needsPing()) {
            if (unanswered >= target.pingMax() && !target.isBacklogged()) {
                target.closeAsStale();
                return;
            }
            isFirstPingSent = true;
            countPing();
            target.sendPing();
        }
        schedule(target.pingIntervalNanos());
    }

    private boolean needsPing() {
        long now = clock.nanoTime();
        boolean isActive = isFirstPingSent && now - lastActivityNanos < target.pingIntervalNanos();
        boolean isRttValid = rttNanos > 0 && now - rttMeasuredNanos < RTT_VALID_NANOS;
        return !isActive || !isRttValid;
    }

    /** Counts a PING that the caller sends now. */
    public void countPing() {
        unanswered++;
        pingSentNanos = clock.nanoTime();
    }

    /** A PONG has arrived. */
    public void pong() {
        unanswered = 0;
        if (pingSentNanos != 0) {
            rttMeasuredNanos = clock.nanoTime();
            rttNanos = Math.max(1, rttMeasuredNanos - pingSentNanos);
            pingSentNanos = 0;
        }
    }

    /**
     * Records activity, which replaces the PINGs of the next interval. Only clients report it, once for each read. A server gets every PING,
     * because a half-open connection would lose messages.
     */
    public void active() {
        lastActivityNanos = clock.nanoTime();
    }

    /** The last measured round-trip time, 0 if there is none. Any thread. */
    public long rttNanos() {
        return rttNanos;
    }

    /** The clock's reading at the last {@linkplain #active activity}. Any thread. */
    public long lastActivityNanos() {
        return lastActivityNanos;
    }

    /** Stops the timer permanently. */
    public void stop() {
        isStopped = true;
        timers.cancel(timer);
    }
}
