package dev.natsbroker.spring.listener.jetstream.lag;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What waits for a listener in its stream, or in all its partitions. A total is unknown if one of its parts is, because it would be too low. Thread-safe. */
public final class ListenerLag {
    /** Creates the probe of a stream or partition; the first one also counts what the listener holds. */
    public interface Probes {
        LagProbe of(String stream, boolean isFirst);
    }

    private final Probes factory;
    private volatile Map<String, LagProbe> probes = Map.of();

    public ListenerLag(String stream, Probes factory) {
        this.factory = factory;
        follow(List.of(stream));
    }

    /** Measures these streams from now on. */
    public void follow(List<String> streams) {
        if (!streams.equals(streams())) {
            Map<String, LagProbe> next = new LinkedHashMap<>();
            streams.forEach(stream -> next.put(stream, factory.of(stream, next.isEmpty())));
            probes = next;
        }
    }

    public List<String> streams() {
        return List.copyOf(probes.keySet());
    }

    /** See {@link LagProbe#measure}. */
    public boolean measure() {
        boolean began = false;
        for (LagProbe probe : probes.values()) {
            began |= probe.measure();
        }
        return began;
    }

    public void measureCounts() {
        probes.values().forEach(LagProbe::measureCounts);
    }

    /** The messages of each stream; -1 where they are unknown. */
    public Map<String, Long> messagesByStream() {
        measure();
        Map<String, Long> messages = new LinkedHashMap<>();
        probes.forEach((stream, probe) -> messages.put(stream, Objects.requireNonNullElse(probe.messages(), -1L)));
        return messages;
    }

    /** The sum of {@link #messagesByStream}; -1 if it is unknown. */
    public static long total(Map<String, Long> messages) {
        return messages.containsValue(-1L)
                ? -1
                : messages.values().stream().mapToLong(Long::longValue).sum();
    }

    @Nullable
    public Duration age() {
        measure();
        Duration oldest = Duration.ZERO;
        for (LagProbe probe : probes.values()) {
            Duration age = probe.age();
            if (age == null) {
                return null;
            }
            oldest = age.compareTo(oldest) > 0 ? age : oldest;
        }
        return oldest;
    }

    @Nullable
    public Map<String, Long> missed() {
        measureCounts();
        Map<String, Long> byCause = new TreeMap<>();
        for (LagProbe probe : probes.values()) {
            Map<String, Long> missed = probe.missed();
            if (missed == null) {
                return null;
            }
            missed.forEach((cause, count) -> byCause.merge(cause, count, Long::sum));
        }
        return byCause;
    }
}
