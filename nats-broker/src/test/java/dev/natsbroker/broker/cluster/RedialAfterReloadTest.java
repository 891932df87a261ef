package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.transport.simulation.Line;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A route that was first requested before a reload has to use the settings of that reload. All servers know only the first one. */
@Tag("full")
class RedialAfterReloadTest {
    private static final Duration SOON = Duration.ofSeconds(15);

    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.planned(1, wires -> Topology.ofCluster(wires, 3, 1));

    private final List<SimulatedServer> servers = network.servers();
    private final SimulatedServer first = servers.get(0);
    private final SimulatedServer second = servers.get(1);
    private final SimulatedServer third = servers.get(2);

    RedialAfterReloadTest() {
        servers.forEach(SimulatedServer::expectWrongPasswords);
    }

    @ParameterizedTest
    @CsvSource({"old, new, 0", "old, new, 500", "old, new, 4000", "'', new, 0", "'', new, 4000", "old, '', 500"})
    void shouldReconnectAllServersThatReloadOneAfterAnother(String before, String after, long pauseMillis) {
        start(servers, password(before));

        for (SimulatedServer server : servers) {
            server.reload(password(after));
            network.pass(Duration.ofMillis(pauseMillis));
        }

        assertThat(network.heal()).isLessThan(SOON);
    }

    @Test
    void shouldReconnectDiscoveredServersThatHadLostEachOtherBeforeTheReload() {
        start(servers, password("old"));
        network.linesBetween(second, third).forEach(RedialAfterReloadTest::cut);
        network.pass(Duration.ofMillis(500));

        servers.forEach(server -> server.reload(password("new")));

        assertThat(network.heal()).isLessThan(SOON);
    }

    @Test
    void shouldCompleteThePoolWithThePasswordOfTheChangedUrl() {
        start(List.of(first), password("old"));
        start(List.of(second), conf -> inUrls("old", conf));
        cut(network.linesBetween(first, second).get(1));
        network.pass(Duration.ofMillis(500));

        first.reload(password("new"));
        second.reload(conf -> inUrls("new", conf));
        network.pass(SOON);

        assertThat(routesOf(second)).isEqualTo(routesInAPool());
        assertThat(network.linesBetween(first, second)).hasSize(routesInAPool());
    }

    @Test
    void shouldUseThePasswordInTheUrlForTheWholePool() {
        start(List.of(first), password("right"));
        start(List.of(second), conf -> inUrls("right", password("own").apply(conf)));

        assertThat(routesOf(second)).isEqualTo(routesInAPool());
    }

    @Test
    void shouldUseThePasswordOfTheUrlThatWasAcceptedIfAServerIsListedTwice() {
        start(List.of(first), password("right"));
        start(
                List.of(second),
                conf -> inUrls("right", conf)
                        .replace("routes: [", "routes: [\"nats://route:wrong@" + first.routeAddress() + "\", "));

        assertThat(routesOf(second)).isEqualTo(routesInAPool());
    }

    @Test
    void shouldKeepThePasswordOfARouteWhoseHostNameWasReplaced() {
        network.name("all", List.of(first, third));
        start(List.of(first, third), password("right"));
        String byName = first.routeAddress().replace(first.address(), "all");
        start(List.of(second), conf -> inUrls("right", conf).replace(first.routeAddress(), byName));
        int routes = routesOf(second);
        assertThat(routes).isEqualTo(2 * routesInAPool());

        second.reload(conf -> inUrls("right", conf));
        network.pass(SOON);
        cut(network.linesBetween(second, third).get(1));
        network.pass(SOON);

        assertThat(routesOf(second)).isEqualTo(routes);
    }

    @Test
    void shouldRedialADiscoveredServerAsOftenAsTheReloadAllows() {
        start(servers, conf -> conf.replace("cluster { ", "cluster { connect_retries: 2, "));
        // Afterwards, each of the two servers has dialed the other.
        network.linesBetween(second, third).forEach(RedialAfterReloadTest::cut);
        network.pass(SOON);

        servers.forEach(server -> server.reload(conf -> conf.replace("connect_retries: 2", "connect_retries: 1000")));
        network.separate(second, third);
        network.linesBetween(second, third).forEach(RedialAfterReloadTest::cut);
        network.pass(Duration.ofMinutes(2));

        assertThat(network.heal()).isLessThan(Duration.ofMinutes(1));
    }

    private void start(List<SimulatedServer> some, UnaryOperator<String> change) {
        for (SimulatedServer server : some) {
            server.configure(change.apply(server.conf()));
            server.start();
        }
        network.pass(SOON);
    }

    /** An empty password turns authentication off. */
    private static UnaryOperator<String> password(String password) {
        String block = password.isEmpty() ? "" : "authorization { user: route, password: " + password + " }, ";
        return conf -> conf.replaceFirst("cluster \\{ (authorization \\{.*?}, )?", "cluster { " + block);
    }

    private String inUrls(String password, String conf) {
        return conf.replaceFirst(
                "routes: \\[.*?]", "routes: [\"nats://route:%s@%s\"]".formatted(password, first.routeAddress()));
    }

    private static void cut(Line line) {
        line.cut(Duration.ZERO, Duration.ZERO);
    }

    private static int routesOf(SimulatedServer server) {
        return server.others().routes(false).size();
    }

    /** The system account has a route of its own. */
    private int routesInAPool() {
        return first.broker().options().cluster().poolSize() + 1;
    }
}
