package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ServersView;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The meters {@code nats.broker.throttled.…}: who waits for a rate limit. Thread-safe. */
final class ThrottleMeters {
    private static final String PREFIX = "nats.broker.throttled.";
    private static final double NANOS_PER_SECOND = 1e9;

    /** Bounds the number of series. */
    private static final int USERS_MAX = 1000;

    private final MeterRegistry registry;
    private final MultiGauge byUser;
    private volatile Map<Tags, Integer> latest = Map.of();

    ThrottleMeters(MeterRegistry registry) {
        this.registry = registry;
        this.byUser = MultiGauge.builder(PREFIX + "user.connections")
                .description("Connections of a user that wait for a rate limit")
                .register(registry);
    }

    void bind(BrokerView view) {
        Gauge.builder(PREFIX + "connections", view, this::refresh)
                .description("Clients and leaf nodes that wait for a rate limit")
                .register(registry);
        FunctionCounter.builder(PREFIX + "time", view, ThrottleMeters::seconds)
                .description("Time that connections have waited for rate limits")
                .baseUnit("seconds")
                .register(registry);
    }

    private static double seconds(BrokerView view) {
        return view.loops().stream()
                        .mapToLong(loop -> loop.throttledNanos().sum())
                        .sum()
                / NANOS_PER_SECOND;
    }

    /** Reading the total also determines which users have a meter. */
    private double refresh(BrokerView view) {
        Map<Tags, Integer> counts = count(view);
        latest = counts;
        byUser.register(counts.keySet().stream()
                .limit(USERS_MAX)
                .<MultiGauge.Row<?>>map(
                        tags -> MultiGauge.Row.of(tags, this, meters -> meters.latest.getOrDefault(tags, 0)))
                .toList());
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    private static Map<Tags, Integer> count(BrokerView view) {
        Map<Tags, Integer> counts = new HashMap<>();
        view.clients().open().stream()
                .filter(client -> client.throttle().isPaused())
                .map(client -> client.snapshot(false))
                .forEach(client -> add(counts, client.account(), client.user()));
        ServersView servers = view.servers();
        if (servers != null) {
            servers.leafNodes(false).stream()
                    .filter(leaf -> leaf.connection().throttle().isPaused())
                    .forEach(leaf -> add(
                            counts,
                            leaf.account(),
                            leaf.user() == null ? null : leaf.user().name()));
        }
        return counts;
    }

    private static void add(Map<Tags, Integer> counts, String account, @Nullable String user) {
        counts.merge(Tags.of("account", account, "user", user == null ? "" : user), 1, Integer::sum);
    }
}
