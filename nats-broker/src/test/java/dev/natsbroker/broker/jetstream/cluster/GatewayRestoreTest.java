package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.config;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** W1 learns the subscriptions of the cluster east on a slow connection to E1, and gets its messages on fast ones. */
@Tag("full")
class GatewayRestoreTest {

    @Test
    void shouldAnswerARestoreWhenTheClientCanSendItsChunks(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            String east = """
                    gateway { name: east, listen: "127.0.0.1:-1" }
                    cluster { name: east, listen: "127.0.0.1:-1", routes: [%s] }
                    """;
            NatsBroker first = cluster.start("E1", east.formatted(""));
            cluster.start("E2", east.formatted("\"" + first.clusterUri() + '"'));
            int port = first.view().servers().gatewayAddress().getPort();
            try (DelayedLink link = new DelayedLink(port)) {
                cluster.start("W1", """
                        gateway { name: west, listen: "127.0.0.1:-1", gateways: [{name: east, url: "nats://127.0.0.1:%d"}] }
                        """.formatted(link.port()));
                ClusterClient app = cluster.connect("W1");
                for (String leader : List.of("E1", "E2")) {
                    cluster.await(
                            "a stream", () -> codeOf(app.api("STREAM.CREATE." + leader, config(leader, 1, ""))) == 0);
                    app.publish(leader, 1, 3);
                    ClusterClient.Backup backup = app.backUp(leader);
                    app.ok("STREAM.DELETE." + leader, "");
                    leadMeta(cluster, leader);
                    link.roundTrip(Duration.ofMillis(200));

                    app.restore(leader, backup);

                    assertThat(codeOf(app.api("STREAM.INFO." + leader, ""))).isZero();
                    assertThat(app.contents(leader)).isEqualTo(texts(1, 3));
                }
            }
        }
    }

    private static void leadMeta(ReplicatedCluster cluster, String server) {
        ClusterClient system = cluster.connect(server, "sys");
        cluster.await("the meta leader " + server, () -> {
            system.api("META.LEADER.STEPDOWN", "{'placement':{'preferred':'" + server + "'}}");
            return cluster.page(server, "/jsz")
                    .at("/meta_cluster/leader")
                    .asString("")
                    .equals(server);
        });
    }
}
