package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.config;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where the streams of a client go whose server has no JetStream. W1 in west leads the meta group; east has E1, and E2 without JetStream. */
@Tag("full")
class ClientClusterTest {
    private static final String WITHOUT_JETSTREAM = """
            server_name: %s
            listen: "127.0.0.1:-1"
            accounts {
              APP { jetstream: enabled, users: [{user: app, password: app}] }
              SYS { users: [{user: sys, password: sys}] }
            }
            system_account: SYS
            """;

    private static ReplicatedCluster cluster;
    private static ClusterClient east;
    private static ClusterClient south;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new ReplicatedCluster(folder);
        int port = cluster.start("W1", "gateway { name: west, listen: \"127.0.0.1:-1\" }")
                .view()
                .servers()
                .gatewayAddress()
                .getPort();
        String gateway =
                "gateway { name: %s, listen: \"127.0.0.1:-1\", gateways: [{name: west, url: \"nats://127.0.0.1:" + port
                        + "\"}] }\n";
        String inEast = gateway.formatted("east") + "cluster { name: east, listen: \"127.0.0.1:-1\", routes: [%s] }\n";
        NatsBroker first = cluster.start("E1", inEast.formatted(""));
        cluster.startWith("E2", WITHOUT_JETSTREAM.formatted("E2") + inEast.formatted("\"" + first.clusterUri() + '"'));
        cluster.startWith("S1", WITHOUT_JETSTREAM.formatted("S1") + gateway.formatted("south"));
        east = cluster.connect("E2");
        south = cluster.connect("S1");
        for (String server : List.of("W1", "E1")) {
            String config = config("on-" + server, 1, "'placement':{'tags':['is:" + server + "']}");
            cluster.await(server + " takes streams", () -> codeOf(east.api("STREAM.CREATE.on-" + server, config)) == 0);
        }
        ClusterClient system = cluster.connect("W1", "sys");
        cluster.await("the meta leader", () -> {
            system.api("META.LEADER.STEPDOWN", "{'placement':{'preferred':'W1'}}");
            return cluster.page("W1", "/jsz")
                    .at("/meta_cluster/leader")
                    .asString("")
                    .equals("W1");
        });
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldCreateAStreamInTheClusterOfItsClient() {
        assertThat(east.create("created", 1, "").at("/cluster/name").asString()).isEqualTo("east");
    }

    @Test
    void shouldRestoreAStreamInTheClusterOfItsClient() throws Exception {
        ClusterClient west = cluster.connect("W1");
        west.create("restored", 1, "");
        west.publish("restored", 1, 3);
        ClusterClient.Backup backup = west.backUp("restored");
        west.ok("STREAM.DELETE.restored", "");

        east.restore("restored", backup);

        assertThat(east.info("restored").at("/cluster/name").asString()).isEqualTo("east");
        assertThat(east.contents("restored")).isEqualTo(texts(1, 3));
    }

    @Test
    void shouldCreateAStreamAtTheMetaLeaderForAClusterWithoutJetStream() {
        assertThat(south.create("elsewhere", 1, "").at("/cluster/name").asString())
                .isEqualTo("west");
    }
}
