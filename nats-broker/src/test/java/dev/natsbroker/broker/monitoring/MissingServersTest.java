package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What {@code /routez} tells the status page about servers without a route. */
class MissingServersTest {
    @AutoClose
    private final MonitoredBroker seed = start("seed");

    private static MonitoredBroker start(String name, MonitoredBroker... routes) {
        String urls = Arrays.stream(routes)
                .map(other -> "'" + other.broker().clusterUri() + "'")
                .collect(Collectors.joining(","));
        String conf = "server_name: %s\ncluster { name: C, listen: '127.0.0.1:-1', pool_size: -1, routes: [%s] }"
                .formatted(name, urls);
        MonitoredBroker server = MonitoredBroker.start(options ->
                ConfigLoader.ofProcess(MappingCheck.NONE).loadText(conf, options.build()).options().toBuilder());
        for (MonitoredBroker other : routes) {
            Await.until("a route", () -> hasRoute(other) && hasRoute(server));
        }
        return server;
    }

    private static boolean hasRoute(MonitoredBroker server) {
        return server.json("/routez").path("num_routes").asInt() > 0;
    }

    private static void awaitMissing(MonitoredBroker server, String... names) {
        Await.until(
                "missing servers " + List.of(names),
                () -> server.json("/routez")
                        .path("missing")
                        .valueStream()
                        .map(JsonNode::asString)
                        .toList()
                        .equals(List.of(names)));
    }

    @Test
    void shouldMissAServerUntilItIsBack() {
        start("other", seed).close();
        awaitMissing(seed, "other");

        try (MonitoredBroker back = start("other", seed)) {
            awaitMissing(seed);
            assertThat(back.json("/routez").has("missing")).isFalse();
        }
    }

    /** The routes of a dead machine close only when they become stale. */
    @Test
    void shouldNotMissAServerThatReturnedBeforeItsOldRoutesClosed() {
        MonitoredBroker dead = start("other", seed);
        try (MonitoredBroker back = start("other", seed)) {
            awaitRoutes(seed, 2);

            dead.close();

            awaitRoutes(seed, 1);
            start("marker", seed).close();
            awaitMissing(seed, "marker");
            assertThat(hasRoute(back)).isTrue();
        }
    }

    private static void awaitRoutes(MonitoredBroker server, int count) {
        Await.until(
                count + " routes",
                () -> server.json("/routez").path("num_routes").asInt() == count);
    }

    @Test
    void shouldForgetADiscoveredServerAfterAnHour() {
        start("other", seed).close();
        awaitMissing(seed, "other");

        seed.clock().advance(Duration.ofHours(1));

        awaitMissing(seed);
    }

    @Test
    void shouldForgetADiscoveredServerAtAReload() {
        start("other", seed).close();
        awaitMissing(seed, "other");

        seed.broker().reload(seed.broker().options());

        awaitMissing(seed);
    }

    @Test
    void shouldKeepMissingAConfiguredServer() {
        String address = Objects.requireNonNull(seed.broker().clusterUri()).getAuthority();
        try (MonitoredBroker other = start("other", seed)) {
            seed.broker().stop();
            awaitMissing(other, "seed");

            other.clock().advance(Duration.ofHours(1));

            awaitMissing(other, address);
        }
    }
}
