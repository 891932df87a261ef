package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.LinkBacklog;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports a link whose senders wait for long. A slow link lets them go on for a moment whenever it has sent something, so a pause ends only when
 * nobody has had to wait between two checks. Owned by the link's event loop, except where noted.
 */
final class PauseWatch {
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONG_SECONDS = 5;

    private final LinkBacklog backlog;
    private final LoopContext loop;
    private final LinkOwner owner;
    private final BrokerClock clock;
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private volatile boolean wasAwaited;
    private volatile long reportedSeconds;

    PauseWatch(LinkBacklog backlog, LoopContext loop, LinkOwner owner, BrokerClock clock) {
        this.backlog = backlog;
        this.loop = loop;
        this.owner = owner;
        this.clock = clock;
    }

    /** A sender has to wait. Any thread. */
    void note() {
        wasAwaited = true;
        if (!isWatching.get() && isWatching.compareAndSet(false, true)) {
            long since = clock.nanoTime();
            loop.tryExecute(() -> checkLater(since));
        }
    }

    private void checkLater(long since) {
        wasAwaited = false;
        loop.timers().after(CHECK_NANOS, () -> check(since));
    }

    private void check(long since) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - since);
        if (!wasAwaited && !backlog.isFull()) {
            end(seconds);
            return;
        }
        if (seconds >= LONG_SECONDS) {
            if (reportedSeconds == 0) {
                owner.logWarning("Publishers have been paused for " + seconds
                        + "s, because this connection does not keep up; check the network and the other server");
            }
            reportedSeconds = seconds;
        }
        checkLater(since);
    }

    private void end(long seconds) {
        if (reportedSeconds > 0) {
            reportedSeconds = 0;
            owner.logInfo("Publishers are no longer paused, after " + seconds + "s");
        }
        isWatching.set(false);
    }

    /** How long the current pause has lasted; 0 unless it is long. Any thread. */
    long seconds() {
        return reportedSeconds;
    }
}
