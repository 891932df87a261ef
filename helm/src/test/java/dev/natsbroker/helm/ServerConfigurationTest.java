package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.ResolverOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server starts with what the chart puts into nats.conf, and understands it as the values mean it. */
@Tag("full")
class ServerConfigurationTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("SERVER_NAME", "nats-0", "TOKEN", "s3cret");

    @TempDir
    Path root;

    private BrokerOptions check(String values) throws IOException {
        return new ContainerFiles(root).check(Chart.render(values), ENVIRONMENT);
    }

    @Test
    void shouldRunOneServerWithJetStream() throws IOException {
        // when
        BrokerOptions options = check("config: {jetstream: {enabled: true}}");

        // then
        assertThat(options.identity().serverName()).isEqualTo("nats-0");
        assertThat(options.monitor().httpPort()).isEqualTo(8222);
        assertThat(options.jetStream().enabled()).isTrue();
        assertThat(options.jetStream().storeDirectory()).isEqualTo(Path.of("/data"));
        assertThat(options.jetStream().maxFileBytes()).isEqualTo(9216L << 20);
        assertThat(options.jetStream().maxMemoryBytes()).isZero();
        assertThat(options.process().pidFile()).isEqualTo(Path.of("/var/run/nats/nats.pid"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "fileStore: {pvc: {size: 1Ti}} | 989560464998 | 0",
                "fileStore: {pvc: {size: 2000000000}} | 1799356416 | 0",
                "fileStore: {maxSize: 5Gi} | 5368709120 | 0",
                "fileStore: {maxSize: 5368709120} | 5368709120 | 0",
                "fileStore: {enabled: false}, memoryStore: {enabled: true, maxSize: 1Gi} | 0 | 1073741824",
                "memoryStore: {enabled: true, maxSize: << 1GB >>} | 9663676416 | 1073741824",
                "merge: {max_file_store: << 3GB >>}, patch: [{op: add, path: /max_memory_store, value: 7}] | 3221225472 | 7"
            })
    void shouldLimitTheStreams(String jetStream, long file, long memory) throws IOException {
        // when
        BrokerOptions options = check("config: {jetstream: {enabled: true, " + jetStream + "}}");

        // then
        assertThat(options.jetStream().maxFileBytes() >> 20).isEqualTo(file >> 20);
        assertThat(options.jetStream().maxMemoryBytes()).isEqualTo(memory);
    }

    @Test
    void shouldLetStreamsInMemoryTakeWhatTheHeapHolds() throws IOException {
        // when
        BrokerOptions options = check("config: {jetstream: {enabled: true, memoryStore: {enabled: true}}}");

        // then
        assertThat(options.jetStream().maxMemoryBytes())
                .isEqualTo(BrokerOptions.defaults().jetStream().maxMemoryBytes());
    }

    @Test
    void shouldServeWithCertificates() throws IOException {
        // given
        new ContainerFiles(root).addCertificate("/etc/nats-certs/nats");
        new ContainerFiles(root).addCertificate("/etc/nats-ca-cert");

        // when
        BrokerOptions options = check("""
                tlsCA: {enabled: true, secretName: authority}
                config:
                  nats: {tls: {enabled: true, secretName: server, merge: {verify: true}}}
                  monitor: {tls: {enabled: true}}
                """);

        // then
        assertThat(options.tls()).isNotNull();
        assertThat(options.tls().verify()).isTrue();
        assertThat(options.tls().certFile()).isEqualTo(root.resolve("etc/nats-certs/nats/tls.crt"));
        assertThat(options.tls().caFile()).isEqualTo(root.resolve("etc/nats-ca-cert/ca.crt"));
        assertThat(options.monitor().httpsPort()).isEqualTo(8222);
    }

    @Test
    void shouldTakeVariablesUnitsIncludesAndTexts() throws IOException {
        // when
        BrokerOptions options = check("""
                config:
                  serverNamePrefix: eu-
                  merge:
                    $include: first.conf
                    last$include: last.conf
                    max_payload: << 2MB >>
                    authorization: {token: << $TOKEN >>}
                    server_metadata: {"a.b c": "<&> \\"\\\\ \\n é"}
                  patch: [{op: add, path: /ping_max, value: 7}]
                configMap:
                  merge:
                    data:
                      first.conf: |
                        ping_max: 3
                        ping_interval: "5m"
                        write_deadline: "5s"
                      last.conf: |
                        write_deadline: "7s"
                """);

        // then
        assertThat(options.limits().maxPayloadBytes()).isEqualTo(2 << 20);
        assertThat(options.authorization().token()).isEqualTo("s3cret");
        assertThat(options.identity().metadata()).containsEntry("a.b c", "<&> \"\\ \n é");
        assertThat(options.timing().pingMax()).isEqualTo(7);
        assertThat(options.timing().pingInterval()).isEqualTo(Duration.ofMinutes(5));
        assertThat(options.timing().writeDeadline()).isEqualTo(Duration.ofSeconds(7));
    }

    @Test
    void shouldTakeAccountsWithUsers() throws IOException {
        // when
        BrokerOptions options = check("""
                config:
                  jetstream: {enabled: true}
                  merge:
                    accounts:
                      APP:
                        jetstream: enabled
                        users: [{user: app, password: $2a$04$FxShqaCJJsDY8GPFZ5oBcOjnCmOUe1WDcBZQPIRNySv5jS2OZ3rPG}]
                        mappings: {"orders.*": "shop.orders.{{wildcard(1)}}"}
                """);

        // then
        assertThat(options.accounts()).containsOnlyKeys("APP");
        assertThat(options.accounts().get("APP").jetStream()).isNotNull();
    }

    @Test
    void shouldKeepTheAccountsThatOperatorsSend() throws IOException {
        BrokerOptions options =
                check("config: {resolver: {enabled: true, merge: {type: full, interval: 2m, timeout: 5s}}}");

        assertThat(options.authorization().operator().resolver())
                .isEqualTo(new ResolverOptions(Path.of("/data/resolver"), false, false, Duration.ofMinutes(2)));
    }

    @Test
    void shouldOpenThePortForWebSocketClients() throws IOException {
        BrokerOptions options = check("config: {websocket: {enabled: true, merge: {compression: true}}}");

        assertThat(options.webSocket().port()).isEqualTo(8080);
        assertThat(options.webSocket().noTls()).isTrue();
        assertThat(options.webSocket().compression()).isTrue();
    }

    @Test
    void shouldConnectThePodsOfACluster() throws IOException {
        // when
        Release release = Chart.render("""
                config:
                  cluster:
                    enabled: true
                    routeURLs: {user: route, password: "p@ss w/rd", useFQDN: true}
                    merge: {pool_size: 5}
                """);
        ClusterOptions cluster =
                new ContainerFiles(root).check(release, ENVIRONMENT).cluster();

        // then
        assertThat(release.find("StatefulSet/nats", "spec", "replicas")).isEqualTo(3);
        assertThat(cluster.name()).isEqualTo("nats");
        assertThat(cluster.port()).isEqualTo(6222);
        assertThat(cluster.noAdvertise()).isTrue();
        assertThat(cluster.poolSize()).isEqualTo(5);
        ServerLogin login = new ServerLogin("route", "p@ss w/rd");
        assertThat(cluster.login()).isEqualTo(login);
        assertThat(cluster.routes())
                .extracting(ServerUrl::host)
                .containsExactly(
                        "nats-0.nats-headless.messaging.svc.cluster.local",
                        "nats-1.nats-headless.messaging.svc.cluster.local",
                        "nats-2.nats-headless.messaging.svc.cluster.local");
        assertThat(cluster.routes()).allSatisfy(route -> {
            assertThat(route.port()).isEqualTo(6222);
            assertThat(route.login()).isEqualTo(login);
        });
    }

    @Test
    void shouldEncryptRoutes() throws IOException {
        // given
        new ContainerFiles(root).addCertificate("/etc/nats-certs/cluster");

        // when
        ClusterOptions cluster = check("config: {cluster: {enabled: true, tls: {enabled: true, secretName: routes}}}")
                .cluster();

        // then
        assertThat(cluster.tls()).isNotNull();
        assertThat(cluster.tls().certFile()).isEqualTo(root.resolve("etc/nats-certs/cluster/tls.crt"));
        assertThat(cluster.routes()).extracting(ServerUrl::scheme).containsOnly("tls");
    }

    @Test
    void shouldReplicateStreamsInACluster() throws IOException {
        assertThat(check("config: {cluster: {enabled: true}, jetstream: {enabled: true}}")
                        .hasJetStreamCluster())
                .isTrue();
    }

    @Test
    void shouldConnectClusters() throws IOException {
        // when
        BrokerOptions options = check("""
                config:
                  cluster: {enabled: true}
                  gateway:
                    enabled: true
                    merge: {gateways: [{name: west, url: "nats://west.example.com:7222"}]}
                """);

        // then
        assertThat(options.gateway().name()).isEqualTo(options.cluster().name()).isEqualTo("nats");
        assertThat(options.gateway().port()).isEqualTo(7222);
        assertThat(options.gateway().remotes())
                .containsExactly(
                        new GatewayOptions.Remote("west", List.of(ServerUrl.parse("nats://west.example.com:7222"))));
    }

    @Test
    void shouldAcceptLeafNodesAndBeOne() throws IOException {
        // when
        LeafNodeOptions leafNodes = check("""
                config:
                  jetstream: {enabled: true}
                  leafnodes:
                    enabled: true
                    merge: {remotes: [{url: "nats-leaf://hub.example.com"}]}
                """).leafNodes();

        // then
        assertThat(leafNodes.port()).isEqualTo(7422);
        assertThat(leafNodes.noAdvertise()).isTrue();
        assertThat(leafNodes.remotes())
                .containsExactly(LeafRemoteOptions.of(ServerUrl.parse("nats-leaf://hub.example.com:7422")));
    }

    @Test
    void shouldHaveGatewaysBesideLeafNodes() throws IOException {
        BrokerOptions options = check("""
                config:
                  gateway: {enabled: true}
                  leafnodes: {enabled: true}
                  merge:
                    accounts: {SYS: {users: [{user: admin, password: secret}]}}
                    system_account: SYS
                """);

        assertThat(options.gateway().enabled()).isTrue();
        assertThat(options.leafNodes().enabled()).isTrue();
    }

    @Test
    void shouldOpenThePortForMqttClients() throws IOException {
        BrokerOptions options =
                check("config: {jetstream: {enabled: true}, mqtt: {enabled: true, merge: {ack_wait: 10s}}}");

        assertThat(options.mqtt().port()).isEqualTo(1883);
        assertThat(options.mqtt().ackWait()).hasSeconds(10);
    }

    @Test
    void shouldRenderProfilingWhichTheServerRejects() {
        assertThatThrownBy(() -> check("config: {profiling: {enabled: true}}"))
                .hasMessageContaining("\"prof_port\" is not supported by this version");
    }

    @Test
    void shouldServeTheConsole() throws IOException {
        BrokerOptions options =
                check("config: {console: {enabled: true, merge: {allowed_origins: ['https://a.example']}}}");

        assertThat(options.console().port()).isEqualTo(8280);
        assertThat(options.console().allowedOrigins()).containsExactly("https://a.example");
    }
}
