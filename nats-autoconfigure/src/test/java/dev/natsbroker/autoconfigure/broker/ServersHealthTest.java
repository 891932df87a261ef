package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.Status;

/** What the health of a broker tells of other servers. */
@Tag("full")
class ServersHealthTest {
    private final List<NatsBroker> brokers = new ArrayList<>();

    private NatsBroker start(String conf) {
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("listen: \"127.0.0.1:-1\"\n" + conf, BrokerOptions.defaults())
                .options();
        NatsBroker broker = NatsBroker.start(options);
        brokers.add(broker);
        return broker;
    }

    @AfterEach
    void stop() {
        brokers.forEach(NatsBroker::stop);
    }

    private static void awaitDetail(NatsBroker broker, String name, Object value) {
        NatsBrokerHealthIndicator indicator = new NatsBrokerHealthIndicator(() -> broker);
        await().untilAsserted(() -> {
            assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
            assertThat(indicator.health().getDetails()).containsEntry(name, value);
        });
    }

    @Test
    void shouldNameTheServersOfTheCluster() {
        NatsBroker first = start("server_name: a, cluster { name: C, listen: \"127.0.0.1:-1\" }");
        start("server_name: b, cluster { name: C, listen: \"127.0.0.1:-1\", routes: [ \"" + first.clusterUri()
                + "\" ] }");

        awaitDetail(first, "cluster", Map.of("name", "C", "otherServers", List.of("b")));
        assertThat(new NatsBrokerHealthIndicator(() -> first).health().getDetails())
                .doesNotContainKeys("gateways", "leafNodes");
    }

    @Test
    void shouldNameLeafNodesAndOtherClusters() {
        NatsBroker hub = start("server_name: hub, leafnodes { listen: \"127.0.0.1:-1\" }");
        start("server_name: leaf, leafnodes { remotes: [ { url: \"" + hub.leafNodeUri() + "\" } ] }");
        NatsBroker east = start("gateway { name: east, listen: \"127.0.0.1:-1\" }");
        start("gateway { name: west, listen: \"127.0.0.1:-1\", gateways: [ { name: east, url: \"" + east.gatewayUri()
                + "\" } ] }");

        awaitDetail(hub, "leafNodes", List.of("leaf"));
        awaitDetail(east, "gateways", List.of("west"));
    }
}
