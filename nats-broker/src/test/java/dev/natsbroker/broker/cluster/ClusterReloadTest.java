package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a reload changes of a cluster. */
class ClusterReloadTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.start(2);

    private static void reload(NatsBroker server, UnaryOperator<ClusterOptions.Builder> change) {
        server.reload(server.options().toBuilder().cluster(change).build());
    }

    private void awaitRoutes(int server, int count) {
        Await.until(
                count + " routes", () -> TestCluster.routes(cluster.get(server)).size() == count);
    }

    @Test
    void shouldLeaveAndJoinAsTheConfigurationSays() {
        NatsBroker second = cluster.get(1);
        ClusterOptions before = second.options().cluster();

        reload(second, options -> options.routes(List.of()));
        awaitRoutes(0, 0);
        awaitRoutes(1, 0);

        reload(second, options -> options.routes(before.routes()));
        cluster.awaitConnected();
    }

    @Test
    void shouldLetInOthersByTheNewPasswordOnly() {
        ServerLogin login = new ServerLogin("route", "new");

        reload(cluster.get(0), options -> options.login(login));
        awaitRoutes(0, 0);

        reload(cluster.get(1), options -> options.login(login));
        cluster.awaitConnected();
    }

    @Test
    void shouldRejectAnotherPort() {
        assertThatThrownBy(() -> reload(cluster.get(0), options -> options.port(1)))
                .hasMessageContaining("Cluster");
    }

    @Test
    void shouldStopAndResumeAdvertising() {
        reload(cluster.get(0), options -> options.noAdvertise(true));
        awaitUrls(0, 0);
        awaitUrls(1, 1);

        reload(cluster.get(0), options -> options.noAdvertise(false));
        awaitUrls(0, 2);
        awaitUrls(1, 2);
    }

    private void awaitUrls(int server, int count) {
        Await.until(count + " addresses", () -> {
            try (RawClient client = RawClient.dial(cluster.get(server).port())) {
                return client.readInfo().path("connect_urls").size() == count;
            }
        });
    }

    @Test
    @Tag("full")
    void shouldConnectAgainWithAnotherPoolSize() {
        for (int size : new int[] {5, -1, 2}) {
            reload(cluster.get(0), options -> options.poolSize(size));
            reload(cluster.get(1), options -> options.poolSize(size));

            awaitRoutes(0, size < 0 ? 1 : size + 1);
            awaitRoutes(1, size < 0 ? 1 : size + 1);
        }
        cluster.awaitConnected();
        expectDelivery();
    }

    @Test
    void shouldKeepItsRoutesWhileItIsRenamed() {
        reload(cluster.get(0), options -> options.name("new"));
        awaitName(0, "new");
        expectDelivery();

        reload(cluster.get(1), options -> options.name("new"));
        awaitName(1, "new");
    }

    private void awaitName(int server, String name) {
        Await.until("the name " + name, () -> {
            try (RawClient client = RawClient.dial(cluster.get(server).port())) {
                return client.readInfo().path("cluster").asString().equals(name);
            }
        });
    }

    private void expectDelivery() {
        try (RawClient subscriber = cluster.connect(0);
                RawClient publisher = cluster.connect(1)) {
            subscriber.send("SUB news 1\r\n").expectSilenceUntilPong();
            cluster.awaitInterest(1, 1);
            publisher.send("PUB news 0\r\n\r\n");
            subscriber.expect("MSG news 1 0\r\n\r\n");
        }
    }
}
