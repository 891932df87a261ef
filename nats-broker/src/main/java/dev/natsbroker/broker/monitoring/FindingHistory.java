package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.jetstream.engine.limits.Growth;
import dev.natsbroker.broker.runtime.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What earlier checks of a broker have seen, for findings whose source keeps no time. Thread-safe. */
public final class FindingHistory {
    /** What no check has seen for this long may have ended and begun again. */
    private static final Duration FORGET = Duration.ofMinutes(10);

    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);

    private record Seen(String account, Moment first, Moment last) {}

    private record Trend(Growth growth, Moment sampled) {}

    private final Object lock = new Object();
    private final Map<String, Seen> seen = new HashMap<>();
    private final Map<String, Trend> trends = new HashMap<>();
    private final Map<String, Seen> changes = new HashMap<>();
    private long slowPeers;
    private @Nullable Moment slowPeerSeen;

    /**
     * Records the result of a check, and returns when each of its findings was first seen.
     *
     * @param accountsById the account of each finding, by its id
     * @param covered the accounts that were checked; their other findings have ended
     */
    public Map<String, Instant> firstSeen(Map<String, String> accountsById, Predicate<String> covered, Moment now) {
        return locked(() -> {
            trends.values().removeIf(trend -> isOld(trend.sampled, now));
            seen.entrySet()
                    .removeIf(each -> isOld(each.getValue().last, now)
                            || (covered.test(each.getValue().account) && !accountsById.containsKey(each.getKey())));
            Map<String, Instant> dates = new HashMap<>();
            accountsById.forEach((id, account) -> {
                Seen before = seen.get(id);
                Moment first = before == null ? now : before.first;
                seen.put(id, new Seen(account, first, now));
                dates.put(id, first.dateAt(now));
            });
            return dates;
        });
    }

    /** The time until the usage that {@code key} names reaches its limit at the present growth; null if it does not grow. */
    public @Nullable Duration timeLeft(String key, long used, long limit, Moment now) {
        Growth growth = locked(() -> {
            Trend trend = trends.get(key);
            if (trend == null || trend.sampled.until(now).compareTo(SAMPLE_INTERVAL) >= 0) {
                trend = new Trend(trend == null ? new Growth() : trend.growth, now);
                trend.growth.add(now.nanoTime(), used);
                trends.put(key, trend);
            }
            return trend.growth;
        });
        return growth.timeFor(limit - used);
    }

    /** For how long the checks have known the change that {@code key} names. */
    public Duration ageOfChange(String key, Moment now) {
        return locked(() -> {
            changes.values().removeIf(change -> isOld(change.last, now));
            Seen before = changes.get(key);
            Moment first = before == null ? now : before.first;
            changes.put(key, new Seen("", first, now));
            return first.until(now);
        });
    }

    /** When the number of servers that were closed as slow consumers was last seen to rise. */
    public Optional<Moment> lastSlowPeer(long count, Moment now) {
        return locked(() -> {
            if (count > slowPeers) {
                slowPeers = count;
                slowPeerSeen = now;
            }
            return Optional.ofNullable(slowPeerSeen);
        });
    }

    private static boolean isOld(Moment moment, Moment now) {
        return moment.until(now).compareTo(FORGET) > 0;
    }

    private <T> T locked(Supplier<T> action) {
        synchronized (lock) {
            return action.get();
        }
    }
}
