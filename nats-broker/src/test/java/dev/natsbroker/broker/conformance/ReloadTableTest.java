package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ServerLog;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which changes a reload accepts. The tables hold the answers of nats-server 2.15.1: a configuration, and its part before and after. */
@Tag("full")
class ReloadTableTest {
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Path folder;

    @AutoClose
    private EmbeddedServer server;

    ReloadTableTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private String conf(String form, String part) {
        return form.formatted(Objects.requireNonNullElse(part, ""))
                        .replace("JS", "jetstream { store_dir: 'DIR' }")
                        .replace("ANY", "listen: '127.0.0.1:-1'")
                        .replace("DIR", folder.toString())
                + "\ndebug: false";
    }

    private NatsBroker start(String form, String part) {
        server = EmbeddedServer.start(conf(form, part), new ServerLog() {
            @Override
            public void write(Level level, String text) {
                warnings.add(text);
            }

            @Override
            public boolean isEnabled(Level level) {
                return level == Level.WARN || level == Level.ERROR;
            }
        });
        return server.broker();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster { name: a, ANY, %s }                   |          | no_advertise: true
            cluster { name: a, ANY, %s }                   |          | advertise: "127.0.0.1:1"
            cluster { name: a, ANY, %s }                   |          | connect_retries: 5
            cluster { name: a, ANY, %s }                   |          | connect_backoff: true
            cluster { name: a, ANY, %s }                   |          | ping_interval: "5s"
            cluster { name: a, ANY, %s }                   |          | ping_max: 5
            cluster { name: a, ANY, %s }                   |          | write_deadline: "5s"
            cluster { name: a, ANY, %s }                   |          | write_timeout: retry
            cluster { name: a, ANY, %s }                   |          | authorization { timeout: 5 }
            cluster { name: a, ANY, %s }                   |          | pool_size: 5
            cluster { name: a, ANY, %s }                   |          | pool_size: -1
            cluster { name: a, ANY, %s }                   |          | pool_size: 3
            cluster { ANY, %s }                       | name: a  | name: b
            cluster { ANY, %s }                       |          | name: b
            cluster { %s }                                 | name: a  | name: b
            gateway { name: a, ANY }, cluster { ANY, %s } | | name: a
            gateway { name: a, ANY, %s }                   |          | authorization { timeout: 2 }
            gateway { name: a, ANY, gateways: [%s] }  | {name: a, url: "nats://127.0.0.1:1"} | {name: a, urls: ["nats://127.0.0.1:1"]}
            leafnodes { ANY, %s }                     |          | authorization { timeout: 2 }
            leafnodes { ANY, %s }                     |          | reconnect: 1
            leafnodes { ANY, authorization { users: [%s] } } | {user: a, password: a}, {user: b, password: b} | {user: b, password: b}, {user: a, password: a}
            websocket { ANY, no_tls: true, allowed_origins: [%s] } | "http://a", "http://b" | "http://b", "http://a"
            JS, mqtt { ANY, %s }                      |          | consumer_replicas: 1
            jetstream { store_dir: "DIR", %s }             |          | meta_compact: 5
            jetstream { store_dir: "DIR", %s }             |          | strict: true
            jetstream { store_dir: "DIR", %s }             | max_file: 1GB | max_file: 1073741824
            %s                                             |          | connect_error_reports: 5
            %s                                             |          | prof_block_rate: 0
            %s                                             |          | max_pending: 64MB
            %s                                             |          | write_timeout: default
            %s                                             |          | lame_duck_duration: "120s"
            %s                                             |          | max_closed_clients: 10000
            accounts { "$SYS" {} }, %s                     |          | system_account: "$SYS"
            """)
    void shouldAccept(String form, String before, String after) {
        start(form, before);

        server.reload(conf(form, after));

        assertThat(warnings).noneMatch(line -> line.contains("restart the server"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster { name: a, port: -1, %s }              | host: "127.0.0.1" | host: "0.0.0.0"
            %s                                             |          | cluster { ANY }
            gateway { name: a, ANY, %s }                   |          | connect_backoff: true
            leafnodes { ANY, %s }                     |          | no_advertise: true
            leafnodes { ANY, %s }                     |          | write_deadline: "5s"
            leafnodes { ANY, %s }                     |          | isolate: true
            leafnodes { ANY, authorization { users: [%s] } } | {user: a, password: a} | {user: a, password: b}
            websocket { ANY, no_tls: true, %s }       |          | compression: true
            JS, mqtt { ANY, %s }                      |          | reject_qos2_publish: true
            jetstream { store_dir: "DIR", %s }             | max_file: 1GB | max_file: 1MB
            %s                                             |          | max_subs: 5
            %s                                             |          | write_timeout: close
            %s                                             |          | log_size_limit: 1MB
            """)
    void shouldReject(String form, String before, String after) {
        start(form, before);

        assertThatThrownBy(() -> server.reload(conf(form, after)))
                .hasMessageStartingWith("config reload not supported");
    }

    /** The moving guide names these. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            %s                                 |    | JS
            %s                                 | JS |
            jetstream { store_dir: "DIR", %s } |    | sync_interval: "2m"
            """)
    void shouldRejectUnlikeNatsServer(String form, String before, String after) {
        start(form, before);

        assertThatThrownBy(() -> server.reload(conf(form, after)))
                .hasMessageStartingWith("config reload not supported");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster { ANY, %s }                     | name: a |
            server_name: s, JS, cluster { ANY, %s } | name: a | name: b
            """)
    void shouldKeepTheClusterNameUntilARestartAndApplyTheRest(String form, String before, String after) {
        NatsBroker broker = start(form, before);

        server.reload(conf(form, after) + "\nmax_payload: 99");

        assertThat(broker.view().servers().clusterName()).isEqualTo("a");
        assertThat(broker.options().limits().maxPayloadBytes()).isEqualTo(99);
        assertThat(warnings)
                .contains("The change of cluster.name is not in effect yet: restart the server to apply it");
    }

    @Test
    void shouldWarnOfAnOptionWithoutEffect() {
        start("cluster { ANY, %s }", "");

        server.reload(conf("cluster { ANY, %s }", "write_timeout: close"));

        assertThat(warnings).anyMatch(line -> line.contains("\"write_timeout\" of the cluster has no effect"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"port", "http_port", "cluster", "gateway", "leafnodes", "websocket", "mqtt"})
    void shouldTakeThePortInUseAndARandomOneAsTheSame(String listener) {
        String form = switch (listener) {
            case "port", "http_port" -> listener + ": %s";
            case "gateway" -> "gateway { name: a, host: '127.0.0.1', port: %s }";
            case "websocket" -> "websocket { no_tls: true, host: '127.0.0.1', port: %s }";
            case "mqtt" -> "JS, mqtt { host: '127.0.0.1', port: %s }";
            default -> listener + " { host: '127.0.0.1', port: %s }";
        };
        int port = addressOf(listener, start(form, "-1").view()).getPort();

        assertThatCode(() -> server.reload(conf(form, "" + port))).doesNotThrowAnyException();
        assertThatCode(() -> server.reload(conf(form, "-1"))).doesNotThrowAnyException();
        assertThatThrownBy(() -> server.reload(conf(form, "1"))).hasMessageStartingWith("config reload not supported");
    }

    private static InetSocketAddress addressOf(String listener, BrokerView view) {
        return switch (listener) {
            case "port" -> view.clientAddress();
            case "http_port" -> view.monitorAddress();
            case "cluster" -> view.servers().clusterAddress();
            case "gateway" -> view.servers().gatewayAddress();
            case "leafnodes" -> view.servers().leafNodeAddress();
            case "websocket" -> view.webSocketAddress();
            default -> view.mqttAddress();
        };
    }

    @Test
    void shouldTakeWhatTheStartHasChosenWrittenOut() {
        BrokerView view = start("JS, cluster { ANY }%s", "").view();
        JetStream engine = view.jetStream().engine();
        String cluster = view.servers().clusterName();

        server.reload("""
                server_name: %s
                cluster { listen: "127.0.0.1:-1", name: "%s" }
                jetstream { store_dir: '%s/.', max_mem: %d, max_file: %d }
                """.formatted(
                        view.serverId(),
                        cluster,
                        folder,
                        engine.sizes().memoryBytes(),
                        engine.sizes().fileBytes()));

        assertThat(view.options().cluster().name()).isEqualTo(cluster);
        assertThat(warnings).noneMatch(line -> line.contains("restart the server"));
    }

    @Test
    void shouldApplyThePingIntervalToAnOpenRoute() {
        String form = "cluster { name: a, pool_size: -1, ANY, %s }";
        start(form, "ping_max: 1000");
        try (RawClient route = RawClient.dial(server.clusterPort())) {
            route.readInfo();
            route.send("CONNECT {\"name\":\"other\",\"cluster\":\"a\"}\r\n")
                    .send("INFO {\"server_id\":\"other\",\"server_name\":\"other\",\"cluster\":\"a\"}\r\n");
            Await.until(
                    "the route",
                    () -> !server.broker().view().servers().routes(false).isEmpty());

            server.reload(conf(form, "ping_interval: '1s', ping_max: 1"));
            for (int second = 0; second < 8; second++) {
                server.advance(Duration.ofSeconds(1));
            }

            Await.until("a stale route", () -> server.broker().view().servers().stalePeers() == 1);
        }
    }
}
