package dev.natsbroker.broker.monitoring.refusals;

import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The log of a running broker: it counts refusals, throttles their lines, and passes all other lines on. Its memory is bounded. Thread-safe.
 */
public final class Refusals implements ServerLog {
    private static final long SUMMARY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ServerLog log;
    private final BrokerClock clock;
    private final MemoryWatch memory;
    private final Map<RefusalCause, CauseCounts> byCause = new ConcurrentHashMap<>();
    private final AtomicBoolean isSummaryDue = new AtomicBoolean();
    private volatile @Nullable Lane summaries;

    public Refusals(ServerLog log, BrokerClock clock) {
        this.log = log;
        this.clock = clock;
        this.memory = new MemoryWatch(clock);
    }

    /** Knows of the failures that were {@link #caught}. */
    public MemoryWatch memory() {
        return memory;
    }

    @Override
    public void caught(Throwable failure) {
        memory.note(failure);
    }

    /** From now on, {@code lane} reports once a minute how many lines were left out. */
    public void summarizeOn(Lane lane) {
        summaries = lane;
    }

    @Override
    public void refused(Level level, Refusal refusal) {
        CauseCounts counts = byCause.get(refusal.cause());
        if (counts == null) {
            counts = byCause.computeIfAbsent(refusal.cause(), cause -> new CauseCounts(clock));
        }
        boolean isLogged = counts.add(level, refusal);
        ServerLog.super.refused(isLogged ? level : Level.DEBUG, refusal);
        Lane lane = summaries;
        if (!isLogged && lane != null && isSummaryDue.compareAndSet(false, true)) {
            lane.execute(() -> lane.timers().after(SUMMARY_NANOS, this::summarize));
        }
    }

    /** Writes a line for each cause of which lines were left out. */
    public void summarize() {
        isSummaryDue.set(false);
        byCause.values().forEach(counts -> counts.takeUnlogged().ifPresent(this::write));
    }

    private void write(CauseCounts.Unlogged unlogged) {
        Refusal last = unlogged.last();
        log.write(
                unlogged.level(),
                "Left out " + unlogged.count() + " more lines on "
                        + last.cause().label() + ", see /refusalz; the last was: " + last.line());
    }

    /** The number of refusals since the start. */
    public long total(RefusalCause cause) {
        CauseCounts counts = byCause.get(cause);
        return counts == null ? 0 : counts.total();
    }

    /** The recent refusals, with the latest last. */
    public List<RecentRefusals> recent(RefusalCause cause) {
        CauseCounts counts = byCause.get(cause);
        return counts == null ? List.of() : counts.recent();
    }

    @Override
    public void write(Level level, String text) {
        log.write(level, text);
    }

    @Override
    public boolean isEnabled(Level level) {
        return log.isEnabled(level);
    }
}
