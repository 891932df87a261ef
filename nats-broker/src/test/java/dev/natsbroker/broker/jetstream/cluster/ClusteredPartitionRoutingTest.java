package dev.natsbroker.broker.jetstream.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.jetstream.cluster.PartitionedOrders.Stored;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Partitions are added while clients publish on each server of a cluster, on a leaf node, and behind a gateway. */
@Tag("full")
class ClusteredPartitionRoutingTest {
    private static final int KEYS = 8;
    private static final String WITHOUT_JETSTREAM = """
        server_name: %s
        listen: "127.0.0.1:-1"
        accounts { APP { users: [{user: app, password: app}] } }
        %s""";

    private final AtomicBoolean isDone = new AtomicBoolean();

    @Test
    void shouldStoreEachMessageOnceAndInTheOrderOfItsKey(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            startServers(cluster);
            ClusterClient admin = cluster.connect("S1");
            PartitionedOrders orders = new PartitionedOrders(admin, 3, "customer", 0);
            Subscription subscriber = admin.connection().subscribe("orders.*.paid");
            subscriber.setPendingLimits(-1, -1); // nobody reads it, and a fast machine exceeds the default
            admin.connection().flush(Await.LIMIT);
            List<ClusterClient> clients =
                    cluster.names().stream().map(cluster::connect).toList();
            clients.forEach(each -> each.ask("orders.first.hello", new Headers().put("Nats-Msg-Id", "1"), "0"));
            List<CompletableFuture<Integer>> publishers = clients.stream()
                    .map(each -> CompletableFuture.supplyAsync(
                            () -> publish(each.connection()), task -> new Thread(task).start()))
                    .toList();

            try {
                orders.growTo(2);
                orders.growTo(6);
                admin.makeLeader("ORDERS-3", admin.leaderOf("ORDERS-3").equals("S1") ? "S2" : "S1");
            } finally {
                isDone.set(true);
            }

            int sent = publishers.stream().mapToInt(CompletableFuture::join).sum();
            List<Stored> stored = orders.await(sent + 1);
            stored.stream()
                    .collect(Collectors.groupingBy(Stored::subject))
                    .values()
                    .forEach(ofKey -> assertReadInOrder(ofKey, orders));
            assertThat(stored).hasSize(sent + 1);
            cluster.await("the deliveries", () -> subscriber.getPendingMessageCount() == sent);
            clients.forEach(each -> assertThat(each.once("orders.ann.hello", new Headers(), "")
                            .path("stream")
                            .asString())
                    .isEqualTo(orders.partitionOf("ann")));
            assertNewClientsBehindTheGatewayAreAnswered(admin, orders.partitionOf("ann"));
        }
    }

    @Test
    void shouldPassOnWhatWaitsForTheParentThroughTwoLeaderChanges(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = ReplicatedCluster.of(folder, 3)) {
            ClusterClient client = cluster.connect("S1");
            PartitionedOrders orders = new PartitionedOrders(client, 3, "customer", 0);
            orders.growTo(2);
            client.ok("STREAM.DELETE.ORDERS", "");
            // A parent that does not answer, like one without a leader.
            client.ok("STREAM.CREATE.ORDERS", "{'name':'ORDERS','subjects':['other']}");
            String partition = orders.partitionOf("ann");
            client.makeLeader(partition, "S1");

            client.connection()
                    .publish("orders.ann.paid", new Headers().put("Nats-Msg-Id", "1"), "paid".getBytes(UTF_8));
            client.makeLeader(partition, "S2");
            client.makeLeader(partition, "S3");

            assertThat(orders.await(1)).extracting(Stored::text).containsExactly("paid");
        }
    }

    /** Their reply subjects have the gateway's prefix. One of the leaders is the server at which the gateway ends. */
    private static void assertNewClientsBehindTheGatewayAreAnswered(ClusterClient admin, String partition) {
        for (String leader : List.of("S1", "S2", "S3")) {
            admin.makeLeader(partition, leader);
            JsonNode ack = admin.cluster().connect("FAR").once("orders.ann.hello", new Headers(), "");
            assertThat(ack.path("stream").asString(""))
                    .as("%s from %s", ack, leader)
                    .isEqualTo(partition);
        }
    }

    private static void startServers(ReplicatedCluster cluster) {
        String routes = "";
        for (String name : List.of("S1", "S2", "S3")) {
            NatsBroker server = cluster.start(name, """
        cluster { name: hub, listen: "127.0.0.1:-1", routes: [%s] }
        gateway { name: hub, listen: "127.0.0.1:-1" }
        leafnodes { listen: "127.0.0.1:-1" }""".formatted(routes));
            routes = "\"" + server.clusterUri() + '"';
        }
        cluster.awaitHealthy();
        var hub = cluster.server("S2").view().servers();
        cluster.startWith(
                "LEAF",
                WITHOUT_JETSTREAM.formatted(
                        "LEAF",
                        "leafnodes { remotes: [{url: 'nats://app:app@127.0.0.1:%d', account: APP}] }"
                                .formatted(hub.leafNodeAddress().getPort())));
        cluster.startWith(
                "FAR",
                WITHOUT_JETSTREAM.formatted(
                        "FAR",
                        "gateway { name: far, listen: '127.0.0.1:-1', gateways: [{name: hub, url: 'nats://127.0.0.1:%d'}] }"
                                .formatted(hub.gatewayAddress().getPort())));
    }

    /** Returns the number of messages. Some have an id, so that others wait behind them. */
    private int publish(Connection connection) {
        String server = connection.getServerInfo().getServerName();
        int round = 0;
        for (; !isDone.get(); round++) {
            for (int key = 0; key < KEYS; key++) {
                Headers id = round % 3 == 0 ? new Headers().put("Nats-Msg-Id", server + key + '-' + round) : null;
                connection.publish(
                        "orders." + server + key + ".paid",
                        id,
                        Integer.toString(round).getBytes(UTF_8));
            }
            assertThatCode(() -> connection.flush(Await.LIMIT)).doesNotThrowAnyException();
        }
        return round * KEYS;
    }

    private static void assertReadInOrder(List<Stored> ofKey, PartitionedOrders orders) {
        for (int i = 1; i < ofKey.size(); i++) {
            Stored before = ofKey.get(i - 1);
            Stored next = ofKey.get(i);
            assertThat(next.text()).as("%s after %s", next, before).isEqualTo(Integer.toString(i));
            if (!before.stream().equals(next.stream()) && !before.stream().equals("ORDERS")) {
                assertThat(before.sequence()).as("%s", before).isLessThanOrEqualTo(orders.boundaryOf(next.stream()));
            }
        }
    }
}
