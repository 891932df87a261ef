package dev.natsbroker.broker.jetstream.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Message;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers with a long round trip between them. */
@Tag("full")
class DistantServersTest {

    @Test
    void shouldDeliverAcrossARoundTripOfASecond(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            start(cluster, "S1", "");
            try (DelayedLink link =
                    new DelayedLink(cluster.server("S1").clusterUri().getPort())) {
                start(cluster, "S2", "'nats://127.0.0.1:" + link.port() + "'");
                ClusterClient admin = cluster.awaitHealthy().connect("S1");
                admin.create("s", 2, "");
                admin.consumer("s", "c");
                ClusterClient client = cluster.connect(admin.leaderOf("s"));

                link.roundTrip(Duration.ofSeconds(1));
                client.publish("s", 1, 1);
                Message delivered = client.pull("s", "c", "1").nextMessage(Await.LIMIT);

                assertThat(delivered).isNotNull();
                assertThat(delivered.getData()).asString(UTF_8).isEqualTo("message-1");
            }
        }
    }

    private static void start(ReplicatedCluster cluster, String name, String routes) {
        cluster.startWith(name, """
                server_name: %s
                listen: "127.0.0.1:-1"
                jetstream { store_dir: '%s', election_timeout: "3s" }
                accounts {
                  APP { jetstream: enabled, users: [{user: app, password: app}] }
                  SYS {}
                }
                system_account: SYS
                cluster { name: C1, listen: "127.0.0.1:-1", routes: [%s] }
                """.formatted(name, cluster.storeOf(name), routes));
    }
}
