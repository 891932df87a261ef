package dev.natsbroker.autoconfigure.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Properties of clusters, leaf nodes and gateways mean what the same block of nats.conf means. */
class ServersMappingTest {
    private static final String CERTIFICATE = "../nats-broker/src/test/resources/tls/server-ec.pem";
    private static final String KEY = "../nats-broker/src/test/resources/tls/server-ec-key.pem";
    private static final String SEED = "SUACSSL3UAHUDXKFSNVUZRF5UHPMWZ6BFDTJ7M6USDXIEDNPPQYYYCU3VY";

    private static BrokerOptions bind(String... properties) {
        Map<String, Object> source = Stream.of(properties)
                .map(property -> property.split("=", 2))
                .collect(Collectors.toMap(parts -> "nats.broker." + parts[0], parts -> parts[1]));
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", source));
        return NatsBrokerOptionsMapper.bind(environment);
    }

    private static BrokerOptions read(String conf) {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf.replace("CERTIFICATE", CERTIFICATE).replace("KEY", KEY), BrokerOptions.defaults())
                .options();
    }

    @Test
    void shouldMapTheCluster() {
        BrokerOptions options = bind(
                "cluster.name=east",
                "cluster.host=127.0.0.1",
                "cluster.port=6222",
                "cluster.advertise=one.example:6222",
                "cluster.no-advertise=true",
                "cluster.routes=nats://two.example:6222,nats://u:p@three.example:6222",
                "cluster.user=route",
                "cluster.password=s3cret",
                "cluster.auth-timeout=3s",
                "cluster.tls.cert-file=" + CERTIFICATE,
                "cluster.tls.key-file=" + KEY,
                "cluster.permissions.import.allow=a.>",
                "cluster.permissions.export.deny=b.>",
                "cluster.pool-size=5",
                "cluster.accounts=BIG",
                "cluster.connect-backoff=true",
                "cluster.ping-interval=20s",
                "cluster.ping-max=3",
                "cluster.write-deadline=5s");

        assertThat(options.cluster()).isEqualTo(read("""
                        accounts { BIG {} }
                        cluster {
                          name: east, host: "127.0.0.1", port: 6222
                          advertise: "one.example:6222", no_advertise: true
                          routes: [ "nats://two.example:6222", "nats://u:p@three.example:6222" ]
                          authorization { user: route, password: s3cret, timeout: "3s" }
                          tls { cert_file: "CERTIFICATE", key_file: "KEY" }
                          permissions { import: "a.>", export: { deny: "b.>" } }
                          pool_size: 5, accounts: [ BIG ]
                          connect_backoff: true
                          ping_interval: "20s", ping_max: 3
                          write_deadline: "5s"
                        }
                        """).cluster());
        assertThat(options.toString()).doesNotContain("s3cret");
    }

    @Test
    void shouldMapLeafNodes() {
        BrokerOptions options = bind(
                "leaf-nodes.host=127.0.0.1",
                "leaf-nodes.port=7422",
                "leaf-nodes.advertise=one.example:7422",
                "leaf-nodes.no-advertise=true",
                "leaf-nodes.users[0].user=leaf",
                "leaf-nodes.users[0].password=s3cret",
                "leaf-nodes.users[0].account=SHOP",
                "leaf-nodes.users[0].permissions.publish.allow=a.>",
                "leaf-nodes.auth-timeout=3s",
                "leaf-nodes.tls.cert-file=" + CERTIFICATE,
                "leaf-nodes.tls.key-file=" + KEY,
                "leaf-nodes.isolate-leafnode-interest=true",
                "leaf-nodes.reconnect=5s",
                "leaf-nodes.min-version=2.9.0",
                "leaf-nodes.remotes[0].urls=nats-leaf://hub.example,nats-leaf://hub2.example:7500",
                "leaf-nodes.remotes[0].account=SHOP",
                "leaf-nodes.remotes[0].nkey=" + SEED,
                "leaf-nodes.remotes[0].hub=true",
                "leaf-nodes.remotes[0].deny-imports=c",
                "leaf-nodes.remotes[0].deny-exports=d",
                "leaf-nodes.remotes[0].no-randomize=true",
                "leaf-nodes.remotes[0].isolate-leafnode-interest=true",
                "leaf-nodes.remotes[0].request-isolation=true",
                "leaf-nodes.remotes[0].ignore-discovered-servers=true");

        assertThat(options.leafNodes())
                .isEqualTo(read("""
                        accounts { SHOP {} }
                        leafnodes {
                          host: "127.0.0.1", port: 7422, advertise: "one.example:7422", no_advertise: true
                          authorization {
                            timeout: "3s"
                            users: [ { user: leaf, password: s3cret, account: SHOP, permissions: { publish: "a.>" } } ]
                          }
                          tls { cert_file: "CERTIFICATE", key_file: "KEY" }
                          isolate_leafnode_interest: true, reconnect: "5s", min_version: "2.9.0"
                          remotes: [ {
                            urls: [ "nats-leaf://hub.example", "nats-leaf://hub2.example:7500" ]
                            account: SHOP, nkey: SEED, hub: true, deny_imports: c, deny_exports: d
                            no_randomize: true, isolate_leafnode_interest: true, ignore_discovered_servers: true
                            request_isolation: true
                          } ]
                        }
                        """.replace("SEED", SEED)).leafNodes());
        assertThat(options.toString()).doesNotContain("s3cret", SEED);
    }

    @Test
    void shouldMapRemotesThatAreReachedByWebSocket() {
        BrokerOptions options = bind(
                "leaf-nodes.remotes[0].urls=ws://hub.example", "leaf-nodes.remotes[1].urls=wss://hub.example/nats");

        assertThat(options.leafNodes()).isEqualTo(read("""
                leafnodes { remotes: [ { url: "ws://hub.example" }, { url: "wss://hub.example/nats" } ] }
                """).leafNodes());
    }

    @Test
    void shouldMapGateways() {
        BrokerOptions options = bind(
                "gateway.name=east",
                "gateway.host=127.0.0.1",
                "gateway.port=7222",
                "gateway.advertise=one.example:7222",
                "gateway.user=gate",
                "gateway.password=s3cret",
                "gateway.auth-timeout=3s",
                "gateway.tls.cert-file=" + CERTIFICATE,
                "gateway.tls.key-file=" + KEY,
                "gateway.reject-unknown-cluster=true",
                "gateway.connect-backoff=true",
                "gateway.gateways[0].name=west",
                "gateway.gateways[0].urls=nats://west.example:7222");

        assertThat(options.gateway()).isEqualTo(read("""
                        gateway {
                          name: east, host: "127.0.0.1", port: 7222, advertise: "one.example:7222"
                          authorization { user: gate, password: s3cret, timeout: "3s" }
                          tls { cert_file: "CERTIFICATE", key_file: "KEY" }
                          reject_unknown_cluster: true, connect_backoff: true
                          gateways: [ { name: west, url: "nats://west.example:7222" } ]
                        }
                        """).gateway());
        assertThat(options.toString()).doesNotContain("s3cret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cluster.routes=nats://u:s3cret@ | nats.broker.cluster.routes: '' has a missing or invalid host",
                "cluster.password=s3cret | nats.broker.cluster.password: it is set without a user",
                "cluster.port=70000 | cluster port 70000 is out of range",
                "leaf-nodes.remotes[0].account=A | nats.broker.leaf-nodes.remotes.urls: no URL is set"
            })
    @Tag("full")
    void shouldNameWhatIsWrong(String property, String problem) {
        assertThatThrownBy(() -> bind(property))
                .hasMessageContaining(problem)
                .satisfies(thrown -> assertThat(thrown).message().doesNotContain("s3cret"));
    }
}
