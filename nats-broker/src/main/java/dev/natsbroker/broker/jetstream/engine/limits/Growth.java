package dev.natsbroker.broker.jetstream.engine.limits;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates from the last ten minutes how fast a number of bytes grows. One thread adds samples; any may ask. */
public final class Growth {
    private static final long HISTORY_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long RECENT_NANOS = Duration.ofMinutes(1).toNanos();
    private static final double NANOS_PER_SECOND = 1e9;

    private record Sample(long nanos, long bytes) {
        double bytesPerSecondUntil(Sample later) {
            return (later.bytes - bytes) * NANOS_PER_SECOND / (later.nanos - nanos);
        }
    }

    private final List<Sample> samples = new ArrayList<>();
    private volatile double bytesPerSecond;

    /** The slower of the whole history and its last minute counts, so that neither a burst nor a growth that has ended is taken for a trend. */
    public void add(long nowNanos, long bytes) {
        Sample latest = new Sample(nowNanos, bytes);
        samples.removeIf(sample -> nowNanos - sample.nanos > HISTORY_NANOS);
        List<Sample> older = samples.stream()
                .filter(sample -> nowNanos - sample.nanos >= RECENT_NANOS)
                .toList();
        bytesPerSecond = older.isEmpty()
                ? 0
                : Math.min(
                        older.get(0).bytesPerSecondUntil(latest),
                        older.get(older.size() - 1).bytesPerSecondUntil(latest));
        samples.add(latest);
    }

    /** How long it takes to grow by {@code bytes}; null if it does not grow. */
    public @Nullable Duration timeFor(long bytes) {
        double rate = bytesPerSecond;
        return rate > 0 ? Duration.ofSeconds((long) (Math.max(0, bytes) / rate)) : null;
    }
}
