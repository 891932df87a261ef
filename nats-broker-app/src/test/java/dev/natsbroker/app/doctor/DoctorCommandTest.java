package dev.natsbroker.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.monitoring.ServersView;
import io.nats.client.Connection;
import io.nats.client.NKey;
import io.nats.client.Nats;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.StreamConfiguration;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class DoctorCommandTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);

    @TempDir
    private Path store;

    private NatsBroker start() {
        String conf = """
                server_name: one
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                jetstream { store_dir: '%s' }
                accounts {
                  APP { jetstream: enabled, users: [{user: app, password: s3cr3t}] }
                  SYS { users: [{user: sys, password: s3cr3t}] }
                }
                system_account: SYS
                """.formatted(store);
        return start(conf);
    }

    private static NatsBroker start(String conf) {
        return NatsBroker.builder()
                .options(ConfigLoader.ofProcess(MappingCheck.NONE)
                        .loadText(conf, BrokerOptions.defaults())
                        .options())
                .start();
    }

    private static ServersView servers(NatsBroker broker) {
        return Objects.requireNonNull(broker.view().servers());
    }

    private int doctor(String... arguments) throws InterruptedException {
        output.reset();
        return new DoctorCommand(out, out::println).run(List.of(arguments));
    }

    private String printed() {
        return output.toString(StandardCharsets.UTF_8);
    }

    private static String url(NatsBroker broker, String login) {
        return "nats://" + login + "@127.0.0.1:" + broker.port();
    }

    @ParameterizedTest
    @ValueSource(strings = {"APP", "SYS"})
    void shouldExpectTheFindingsOfALeafNodeOnlyIfItSharesTheSystemAccount(String account) throws Exception {
        String common = """
                listen: "127.0.0.1:-1"
                accounts { APP { users: [{user: APP, password: p}] }, SYS { users: [{user: SYS, password: p}] } }
                system_account: SYS
                """;
        try (NatsBroker hub = start(common + "server_name: hub, leafnodes { listen: '127.0.0.1:-1' }");
                NatsBroker leaf = start(common
                        + "server_name: shop, leafnodes { remotes: [{ url: 'nats://%s:p@127.0.0.1:%d', account: %s }] }"
                                .formatted(
                                        account,
                                        Objects.requireNonNull(servers(hub).leafNodeAddress())
                                                .getPort(),
                                        account))) {
            for (NatsBroker asked : List.of(hub, leaf)) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> !servers(asked).leafNodes(false).isEmpty());
            }

            for (NatsBroker asked : List.of(hub, leaf)) {
                // The subscriptions of the other server arrive after the link.
                await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                    assertThat(doctor("--server", url(asked, "SYS:p")))
                            .as(this::printed)
                            .isZero();
                    assertThat(printed().contains("hub, shop"))
                            .as(this::printed)
                            .isEqualTo(account.equals("SYS"));
                });
            }
        }
    }

    @Test
    @SuppressWarnings("try") // closing a connection may be interrupted
    void shouldExitByTheWorstSeverity() throws Exception {
        try (NatsBroker broker = start();
                Connection app = Nats.connect(url(broker, "app:s3cr3t"))) {
            String monitor = "http://127.0.0.1:"
                    + Objects.requireNonNull(broker.view().monitorAddress()).getPort();
            app.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("S")
                            .maxMessages(5)
                            .discardPolicy(DiscardPolicy.New)
                            .build());
            assertThat(doctor("--monitor", monitor)).as(this::printed).isZero();
            assertThat(printed()).contains("Findings of one", "All is well.");

            for (int i = 0; i < 4; i++) {
                app.jetStream().publish("S", new byte[1]);
            }
            assertThat(doctor("--monitor", monitor)).as(this::printed).isEqualTo(1);

            app.jetStream().publish("S", new byte[1]);
            assertThat(doctor("--server", url(broker, "sys:s3cr3t")))
                    .as(this::printed)
                    .isEqualTo(2);
            assertThat(printed())
                    .contains("PROBLEM  Stream S uses 100% of its message limit", "Account: APP", "Remedy:")
                    .doesNotContain("s3cr3t");

            String server = "--server=" + url(broker, "app:s3cr3t");
            assertThat(doctor(server, "--silence=stream_limt", "--stream=S", "--reason=x"))
                    .isEqualTo(3);
            assertThat(doctor(server, "--silence=stream_limit", "--stream=T", "--reason=x"))
                    .isEqualTo(3);
            assertThat(printed()).contains("stream not found");
            assertThat(doctor(server, "--silence=stream_limit", "--stream=S", "--reason=the first five win"))
                    .as(this::printed)
                    .isZero();
            assertThat(doctor("--monitor", monitor)).as(this::printed).isZero();
            assertThat(printed())
                    .contains("SILENCED  Stream S uses 100%", "Reason:  the first five win", "Silenced: 1");

            assertThat(doctor(server, "--unsilence=stream_limit", "--stream=S")).isZero();
            assertThat(doctor("--monitor", monitor)).isEqualTo(2);
        }
    }

    @Test
    void shouldSayThatItCouldNotLogInWithoutThePassword() throws InterruptedException {
        try (NatsBroker broker = start()) {
            assertThat(doctor("--server", url(broker, "sys:wr0ng"))).isEqualTo(3);
            assertThat(printed()).contains("Not checked: any server").doesNotContain("wr0ng", "All is well");
        }
    }

    @Test
    void shouldNotTakeAnOlderServerOrASilentPeerForHealthy() throws Exception {
        HttpServer stub = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        stub.createContext("/new/findingsz", exchange -> {
            byte[] page =
                    "{\"server_name\":\"a\",\"peers\":[\"b\\u001b\"],\"findings\":[]}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        });
        stub.start();
        try {
            String url = "http://127.0.0.1:" + stub.getAddress().getPort();

            assertThat(doctor("--monitor", url + "/new," + url + "/old")).isEqualTo(3);
            assertThat(printed()).contains("Not checked: server b?", "status 404");
        } finally {
            stub.stop(0);
        }
    }

    @Test
    void shouldAskForFewerFindingsIfTheResponseIsTooLong() throws Exception {
        HttpServer stub = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        stub.createContext("/findingsz", exchange -> {
            String padding = exchange.getRequestURI().getQuery() == null ? " ".repeat(2 << 20) : "";
            byte[] page = ("{\"server_name\":\"a\",\"total\":900,\"findings\":[]}" + padding)
                    .getBytes(StandardCharsets.UTF_8);
            try (exchange) {
                exchange.sendResponseHeaders(200, page.length);
                exchange.getResponseBody().write(page);
            }
        });
        stub.start();
        try {
            assertThat(doctor(
                            "--monitor", "http://127.0.0.1:" + stub.getAddress().getPort()))
                    .isEqualTo(3);
            assertThat(printed()).contains("900 more findings of a");
        } finally {
            stub.stop(0);
        }
    }

    @Test
    void shouldSignInWithASeedThatWindowsHasSavedAndNameAFileThatHasNone() throws Exception {
        NKey key = NKey.createUser(null);
        String conf = "listen: '127.0.0.1:-1', authorization { users: [{nkey: %s}] }"
                .formatted(new String(key.getPublicKey()));
        Path file = Files.writeString(
                store.resolve("user.nk"), new String(key.getSeed()) + "\r\n", StandardCharsets.UTF_16);
        try (NatsBroker broker = NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf, BrokerOptions.defaults())
                .options())) {
            String url = "nats://127.0.0.1:" + broker.port();

            assertThat(doctor("--server", url, "--server-nkey", file.toString()))
                    .as(this::printed)
                    .isZero();
            assertThat(doctor("--server", url, "--server-creds", file.toString()))
                    .isEqualTo(3);
            assertThat(printed()).contains("--server-creds " + file + " is not a credentials file: it has no user JWT");
        }
    }

    @Test
    void shouldRequireAnAddress() throws InterruptedException {
        assertThat(doctor()).isEqualTo(3);
        assertThat(printed()).contains("--server is required");
    }
}
