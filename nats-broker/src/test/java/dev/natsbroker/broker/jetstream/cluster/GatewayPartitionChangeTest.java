package dev.natsbroker.broker.jetstream.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.jetstream.cluster.PartitionedOrders.Stored;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Partitions are added while a publish is on its way through a slow gateway. */
@Tag("full")
class GatewayPartitionChangeTest {
    private static final String HUB = """
            cluster { name: hub, listen: "127.0.0.1:-1", routes: [%s] }
            gateway { name: hub, listen: "127.0.0.1:-1" }""";
    private static final String FAR =
            "gateway { name: far, listen: '127.0.0.1:-1', gateways: [{name: hub, url: 'nats://127.0.0.1:%d'}] }";
    private static final String WITHOUT_JETSTREAM = """
            server_name: FAR
            listen: "127.0.0.1:-1"
            accounts { APP { users: [{user: app, password: app}] } }
            """;

    /** A listener reads the parent up to the boundary, and then the new partition: a message behind the boundary can be overtaken. */
    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1"})
    void shouldStoreNoMovedKeyBehindTheBoundary(boolean hasJetStream, int before, @TempDir Path folder)
            throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder);
                DelayedLink gateway = new DelayedLink(startHub(cluster))) {
            if (hasJetStream) {
                cluster.start("FAR", FAR.formatted(gateway.port()));
            } else {
                cluster.startWith("FAR", WITHOUT_JETSTREAM + FAR.formatted(gateway.port()));
            }
            PartitionedOrders orders = new PartitionedOrders(cluster.connect("S1"), 1, "customer", before);
            orders.prepare(8);
            ClusterClient far = cluster.connect("FAR");
            far.ask("orders.bob.paid", new Headers().put("Nats-Msg-Id", "1"), "1");
            if (hasJetStream) {
                cluster.await(
                        "FAR",
                        () -> cluster.page("FAR", "/healthz")
                                .path("status")
                                .asString()
                                .equals("ok"));
            }
            gateway.roundTrip(Duration.ofMillis(500));

            publish(far.connection(), "2");
            orders.switchOver();
            orders.open();
            publish(far.connection(), "3");

            List<Stored> stored = orders.await(3);
            String partition = orders.partitionOf("bob");
            assertThat(stored).extracting(Stored::text).containsExactly("1", "2", "3");
            assertThat(stored)
                    .filteredOn(each -> !each.stream().equals(partition))
                    .allMatch(each -> each.sequence() <= orders.boundaryOf(partition));
        }
    }

    /** Returns the port of a gateway. */
    private static int startHub(ReplicatedCluster cluster) {
        NatsBroker first = cluster.start("S1", HUB.formatted(""));
        cluster.start("S2", HUB.formatted("\"" + first.clusterUri() + '"'));
        cluster.awaitHealthy();
        return first.view().servers().gatewayAddress().getPort();
    }

    private static void publish(Connection connection, String text) throws Exception {
        connection.publish("orders.bob.paid", text.getBytes(UTF_8));
        connection.flush(Await.LIMIT);
    }
}
