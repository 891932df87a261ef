package dev.natsbroker.broker.monitoring.findings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.WireClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ReservedPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the remedies of the findings about one server and its links. */
@Tag("full")
class ServerRemediesTest {
    @TempDir
    private Path folder;

    private CheckedServer start(String name, String conf) {
        return new CheckedServer(folder.resolve(name + ".conf"), "server_name: " + name + "\n" + conf);
    }

    private String jetStream() {
        return "jetstream { store_dir: '" + folder.resolve("store") + "' }\n";
    }

    private static void passUntilHealthy(CheckedServer server) {
        Await.until("no findings", () -> {
            server.pass(Duration.ofMillis(100)); // for the next attempt to connect
            return server.findings().isEmpty();
        });
    }

    @Test
    void shouldFindMissingLinksUntilTheOtherSidesRun() {
        String ports = """
                cluster { name: east, listen: '127.0.0.1:%d', routes: [%s] }
                gateway { name: east, listen: '127.0.0.1:-1', gateways: [{name: west, url: 'nats://127.0.0.1:%d'}] }
                """;
        String ofWest = "gateway { name: west, listen: '127.0.0.1:%d' }";
        String ofHub = "leafnodes { listen: '127.0.0.1:%d' }";
        String ofLeaf = "leafnodes { remotes: [{url: 'nats://127.0.0.1:%d'}] }";
        try (ReservedPort route = new ReservedPort();
                ReservedPort gateway = new ReservedPort();
                ReservedPort remote = new ReservedPort();
                CheckedServer server =
                        start("S", ports.formatted(-1, "'nats://127.0.0.1:" + route.number() + "'", gateway.number()));
                CheckedServer leaf = start("L", ofLeaf.formatted(remote.number()))) {
            assertThat(server.expect(
                            "problem: Server 127.0.0.1:" + route.number() + " is unreachable",
                            "problem: Server S has no gateway to the cluster west"))
                    .extracting(Finding::remedy)
                    .allMatch(remedy ->
                            remedy.startsWith("Start it") || remedy.startsWith("Check that the other side runs"));
            leaf.expectOne(
                    "warning: Server L has 1 leaf node remote without a connection", "Check that the other side runs");

            try (CheckedServer west = start("west", ofWest.formatted(gateway.number()));
                    CheckedServer hub = start("hub", ofHub.formatted(remote.number()));
                    CheckedServer peer = start("peer", ports.formatted(route.number(), "", gateway.number()))) {
                List.of(server, leaf, peer, west, hub).forEach(ServerRemediesTest::passUntilHealthy);
            }
        }
    }

    @Test
    void shouldFindALostServerUntilItIsTakenOutOfTheRoutes() {
        String cluster = "cluster { name: C, listen: '127.0.0.1:-1', routes: [%s] }";
        try (CheckedServer gone = start("gone", cluster.formatted(""));
                CheckedServer server =
                        start("S", cluster.formatted("'" + gone.broker().clusterUri() + "'"))) {
            server.expect();
            gone.broker().stop();
            server.expectOne("problem: Server gone is unreachable", "take it out of the routes, and reload");

            server.reload("server_name: S\n" + cluster.formatted(""));
            server.expect();
        }
    }

    @Test
    void shouldFindAServerThatDoesNotReadUntilItDoes() throws IOException {
        String conf = "max_pending: 32MB\nleafnodes { listen: '127.0.0.1:-1', compression: off }";
        try (CheckedServer server = start("S", conf);
                Socket leaf = new Socket();
                Socket publisher = new Socket("127.0.0.1", server.broker().port())) {
            leaf.setReceiveBufferSize(4096);
            leaf.connect(new InetSocketAddress(
                    "127.0.0.1",
                    Objects.requireNonNull(server.broker().leafNodeUri()).getPort()));
            leaf.getOutputStream()
                    .write("CONNECT {\"name\":\"slow\",\"server_id\":\"SLOW\"}\r\nLS+ big\r\n".getBytes(UTF_8));
            ServersView servers = Objects.requireNonNull(server.broker().view().servers());
            Await.until(
                    "its interest",
                    () -> servers.leafNodes(false).stream()
                            .anyMatch(each -> each.connection().subscriptionCount() > 0));
            publisher.getOutputStream().write("CONNECT {\"verbose\":false}\r\n".getBytes(UTF_8));
            for (int i = 0; i < 16; i++) {
                publisher
                        .getOutputStream()
                        .write(("PUB big 1000000\r\n" + "x".repeat(1_000_000) + "\r\n").getBytes(UTF_8));
            }
            server.expectOne("warning: Server S sends faster than", "the load of the receiver");

            leaf.getInputStream().skipNBytes(16_000_000);
            server.expect();
        }
    }

    @Test
    void shouldFindAServerInLameDuckModeUntilItHasStartedAgain() throws IOException {
        try (CheckedServer server = start("S", "");
                Socket client = new Socket("127.0.0.1", server.broker().port())) {
            assertThat(client.getInputStream().read()).isEqualTo('I');
            server.broker().enterLameDuckMode();
            server.expectOne("warning: Server S accepts no clients", "Wait for it");

            Await.until("its end", () -> {
                server.clock().advance(Duration.ofSeconds(10));
                return !server.broker().isRunning();
            });
        }
        try (CheckedServer restarted = start("S", "")) {
            restarted.expect();
        }
    }

    @Test
    void shouldFindTheStreamsOfARenamedAccountUntilItHasItsNameAgain() {
        String conf =
                jetStream() + "accounts { A { jetstream: enabled, users: [{user: a, password: a}] } }\nno_auth_user: a";
        try (CheckedServer server = start("S", conf);
                WireClient client = WireClient.connect(server.broker().port(), "")) {
            assertThat(client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}"))
                    .doesNotContain("err_code");
        }
        try (CheckedServer server = start("S", conf.replace("A {", "B {"))) {
            server.expectOne("warning: Server S does not serve the streams of account A", "restore its configuration");

            server.reload("server_name: S\n" + conf);
            server.expect();
        }
    }
}
