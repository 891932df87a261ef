package dev.natsbroker.broker.cluster;

import static dev.natsbroker.broker.cluster.LinkedServers.assertCrosses;
import static dev.natsbroker.broker.cluster.LinkedServers.linksOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes in the configuration of a super-cluster. */
class MisconfiguredGatewaysTest {
    private final LinkedServers servers = new LinkedServers();

    @TempDir
    private Path folder;

    @AfterEach
    void stopBeforeTheStoresAreDeleted() {
        servers.close();
    }

    @Test
    void shouldNotConnectToAJetStreamServerOfTheSameName() {
        NatsBroker east = servers.start("nats-0", jetStream("east") + gateway("east", ""));
        NatsBroker west = servers.start("nats-0", jetStream("west") + gateway("west", remote(east)));

        servers.awaitLog("Remote server has a duplicate name: \"nats-0\"");

        assertThat(linksOf(west).gateways(false).outbound()).isEmpty();
    }

    @Test
    void shouldRejectAServerWithTheNameOfAnotherOneOfItsCluster() {
        NatsBroker east = servers.start("nats-1", jetStream("east") + gateway("east", "") + cluster(""));
        servers.start("nats-0", gateway("east", "") + cluster(route(east)));
        Await.until("the route", () -> !linksOf(east).routes(false).isEmpty());

        servers.start("nats-0", gateway("west", remote(east)));

        servers.awaitLog("Remote server has a duplicate name: \"nats-0\"");
        assertThat(linksOf(east).gateways(false).inbound()).isEmpty();
    }

    @Test
    void shouldAllowTheSameNameWithoutJetStream() {
        NatsBroker east = servers.start("nats-0", gateway("east", ""));
        NatsBroker west = servers.start("nats-0", gateway("west", remote(east)));

        assertCrosses("news", west, east);
    }

    @Test
    void shouldReportAServerOfTheClusterThatHasNoGateway() {
        NatsBroker east = servers.start("east-1", gateway("east", "") + cluster(""));
        servers.start("west-1", gateway("west", remote(east)));
        Await.until(
                "the gateway", () -> !linksOf(east).gateways(false).outbound().isEmpty());

        servers.start("east-2", cluster(route(east)));

        servers.awaitLog("Received information about gateway \"west\", but gateway is not configured");
    }

    private String jetStream(String store) {
        return "jetstream { store_dir: '%s' }\n".formatted(folder.resolve(store));
    }

    private static String gateway(String name, String remotes) {
        return "gateway { name: %s, listen: \"127.0.0.1:-1\", gateways: [%s] }\n".formatted(name, remotes);
    }

    private static String remote(NatsBroker east) {
        int port = Objects.requireNonNull(linksOf(east).gatewayAddress()).getPort();
        return "{ name: east, url: \"nats://127.0.0.1:" + port + "\" }";
    }

    private static String cluster(String routes) {
        return "cluster { name: east, listen: \"127.0.0.1:-1\", routes: [%s] }\n".formatted(routes);
    }

    private static String route(NatsBroker server) {
        return "\"" + server.clusterUri() + "\"";
    }
}
