package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.config;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which cluster a stream is in: east has the servers E1 and E2, west has W1. */
@Tag("full")
class SuperClusterTest {

    private static ReplicatedCluster cluster;
    private static ClusterClient west;
    private static ClusterClient system;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new ReplicatedCluster(folder);
        int port = cluster.start("W1", "gateway { name: west, listen: \"127.0.0.1:-1\" }")
                .view()
                .servers()
                .gatewayAddress()
                .getPort();
        String east = """
                gateway { name: east, listen: "127.0.0.1:-1", gateways: [{name: west, url: "nats://127.0.0.1:%d"}] }
                cluster { name: east, listen: "127.0.0.1:-1", routes: [%s] }
                """;
        NatsBroker first = cluster.start("E1", east.formatted(port, ""));
        cluster.start("E2", east.formatted(port, "\"" + first.clusterUri() + '"'));
        west = cluster.connect("W1");
        system = cluster.connect("W1", "sys");
        for (String server : cluster.names()) {
            String config = config("on-" + server, 1, "'placement':{'tags':['is:" + server + "']}");
            cluster.await(server + " takes streams", () -> codeOf(west.api("STREAM.CREATE.on-" + server, config)) == 0);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldPlaceAStreamAtItsClientAndMoveItByItsPlacement() {
        assertThat(west.create("s", 1, "").at("/cluster/name").asString()).isEqualTo("west");
        west.publish("s", 1, 3);

        west.update("s", 1, "'placement':{'cluster':'east'}");

        cluster.await("the move", () -> west.leaderOf("s").startsWith("E"));
        assertThat(west.contents("s")).isEqualTo(texts(1, 3));
    }

    @Test
    void shouldNotLeaveItsClusterToScaleOrToReplaceAPeer() {
        west.create("stays", 1, "");

        assertThat(codeOf(west.api("STREAM.UPDATE.stays", config("stays", 2, ""))))
                .isEqualTo(10005);
        assertThat(codeOf(west.api("STREAM.PEER.REMOVE.stays", "{'peer':'W1'}")))
                .isEqualTo(10075);
        assertThat(west.serversOf("stays")).containsExactly("W1");
    }

    @Test
    void shouldNotLeaveItsClusterWhenItsServerIsEvacuated() {
        west.create("evacuated", 1, "");

        system.ok("SERVER.EVACUATE", "{'peer':'W1'}");

        assertThat(west.serversOf("evacuated")).containsExactly("W1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            named | {'server':'W1','cluster':'west'} | E
            any | {} | E
            tagged | {'tags':['is:E2']} | E2
            """)
    void shouldLeaveItsClusterWhenTheOperatorMovesIt(String stream, String request, String server) {
        west.create(stream, 1, "");

        system.ok("ACCOUNT.STREAM.MOVE.APP." + stream, request);

        cluster.await("the move", () -> west.leaderOf(stream).startsWith(server));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'server':'E1'} | 10040
            {'server':'nope'} | 10044
            {'server':'W1','cluster':'east'} | 10044
            """)
    void shouldRejectToMoveAStreamOffAServerThatDoesNotHaveIt(String request, int code) {
        assertThat(codeOf(system.api("ACCOUNT.STREAM.MOVE.APP.on-W1", request))).isEqualTo(code);
    }

    /** Wherever the meta leader is, one of the two clients is in the other cluster. */
    @ParameterizedTest
    @CsvSource({"W1, west", "E1, east"})
    void shouldRestoreAStreamInTheClusterOfItsClient(String server, String name) throws Exception {
        ClusterClient app = cluster.connect(server);
        app.create(name, 1, "");
        app.publish(name, 1, 3);
        ClusterClient.Backup backup = app.backUp(name);
        app.ok("STREAM.DELETE." + name, "");

        app.restore(name, backup);

        assertThat(app.info(name).at("/cluster/name").asString()).isEqualTo(name);
        assertThat(app.contents(name)).isEqualTo(texts(1, 3));
    }
}
