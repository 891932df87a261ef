package dev.natsbroker.broker.monitoring.refusals;

import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The counts of one cause. Thread-safe.
 *
 * <p>Clients choose their names, addresses and streams, so only a fixed number of those is told apart. Further refusals are counted without
 * their party, then for their account, and at last for the server. Nothing recent is evicted, so no client can hide the refusals of another.
 */
final class CauseCounts {
    private static final int WITH_PARTY_MAX = 64;
    private static final int WITH_STREAM_MAX = 192;
    static final int TALLIES_MAX = 256;
    private static final int LINES_PER_MINUTE = 100;
    private static final int NAME_MAX = 256;
    private static final int TEXT_MAX = 512;

    /** The lines of one cause that were left out; {@code last} is the latest. */
    record Unlogged(Level level, Refusal last, long count) {}

    private record Key(String account, String stream, String consumer, String party) {
        static Key of(Refusal refusal) {
            return new Key(refusal.account(), refusal.stream(), refusal.consumer(), refusal.party());
        }
    }

    private final BrokerClock clock;
    private final Object lock = new Object();

    /** In the order of their last refusals. */
    private final Map<Key, Tally> tallies = new LinkedHashMap<>(16, 0.75f, true);

    private final LineBudget lines = new LineBudget(LINES_PER_MINUTE);
    private long total;
    private @Nullable Unlogged unlogged;

    CauseCounts(BrokerClock clock) {
        this.clock = clock;
    }

    /** Counts a refusal, and returns whether its line may be written. Lines for debugging are not throttled. */
    boolean add(Level level, Refusal refusal) {
        Refusal kept = shortened(refusal);
        synchronized (lock) {
            Moment now = Moment.now(clock);
            forgetOld(now);
            total += kept.count();
            Tally tally = count(kept, now);
            if (level == Level.DEBUG || (tally.lines().take(now.nanoTime()) && lines.take(now.nanoTime()))) {
                return true;
            }
            unlogged = new Unlogged(level, kept, unlogged == null ? 1 : unlogged.count() + 1);
            return false;
        }
    }

    private Tally count(Refusal refusal, Moment now) {
        Refusal named = refusal;
        if (!hasRoom(named, WITH_PARTY_MAX)) {
            named = named.by("");
        }
        if (!hasRoom(named, WITH_STREAM_MAX)) {
            named = named.ofConsumer("", "");
        }
        if (!hasRoom(named, TALLIES_MAX - 1)) {
            named = named.in("");
        }
        Tally tally = tallies.get(Key.of(named));
        if (tally == null) {
            tally = new Tally(named, now);
            tallies.put(Key.of(named), tally);
        }
        tally.add(named, now);
        return tally;
    }

    private boolean hasRoom(Refusal refusal, int talliesMax) {
        return tallies.size() < talliesMax || tallies.containsKey(Key.of(refusal));
    }

    private void forgetOld(Moment now) {
        Iterator<Tally> oldestFirst = tallies.values().iterator();
        while (oldestFirst.hasNext() && oldestFirst.next().isOver(now)) {
            oldestFirst.remove();
        }
    }

    private static Refusal shortened(Refusal refusal) {
        return new Refusal(
                refusal.cause(),
                shortened(refusal.text(), TEXT_MAX),
                refusal.account(),
                shortened(refusal.stream(), NAME_MAX),
                shortened(refusal.consumer(), NAME_MAX),
                shortened(refusal.party(), NAME_MAX),
                refusal.connection(),
                shortened(refusal.logPrefix(), NAME_MAX),
                refusal.count());
    }

    /** Its first line, cut to a length. */
    private static String shortened(String text, int max) {
        int lineEnd = text.indexOf('\n');
        int end = Math.min(lineEnd < 0 ? text.length() : lineEnd, max);
        return end == text.length() ? text : text.substring(0, end) + "...";
    }

    long total() {
        return locked(() -> total);
    }

    List<RecentRefusals> recent() {
        return locked(() -> {
            Moment now = Moment.now(clock);
            forgetOld(now);
            return tallies.values().stream().map(tally -> tally.at(now)).toList();
        });
    }

    /** The lines that were left out since the last call. */
    Optional<Unlogged> takeUnlogged() {
        return locked(() -> {
            Optional<Unlogged> taken = Optional.ofNullable(unlogged);
            unlogged = null;
            return taken;
        });
    }

    private <T> T locked(Supplier<T> action) {
        synchronized (lock) {
            return action.get();
        }
    }
}
