package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.runtime.Await;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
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
}
