package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterConfigTest {
    private final ConfigLoader loader = ConfigLoader.ofProcess(MappingCheck.NONE);

    private LoadedConfig load(String text) {
        return loader.loadText(text, BrokerOptions.defaults());
    }

    private ClusterOptions cluster(String text) {
        return load(text).options().cluster();
    }

    @Test
    void shouldReadEveryField() {
        // when
        ClusterOptions cluster = cluster("""
                cluster {
                  Name: c
                  listen: "127.0.0.1:6222"
                  authorization { user: r, password: s, timeout: 3 }
                  routes: [ "nats-route://u:p@a:1", "b:2", "nats://[::1]:3" ]
                  cluster_advertise: "x:4"
                  no_advertise: true
                  connect_retries: 5
                  connect_backoff: true
                  permissions { import: "in.>", export { allow: "out.>", deny: ["out.x"] } }
                  pool_size: 7
                  accounts: [ A ]
                  compression: s2_fast
                  ping_interval: "10s"
                  ping_max: 3
                  write_deadline: "4s"
                  write_timeout: close
                }
                """);

        // then
        assertThat(cluster)
                .isEqualTo(ClusterOptions.builder()
                        .name("c")
                        .host("127.0.0.1")
                        .port(6222)
                        .login(new ServerLogin("r", "s"))
                        .timeout(Duration.ofSeconds(3))
                        .routes(List.of(
                                new ServerUrl("nats-route", "a", 1, new ServerLogin("u", "p"), ""),
                                new ServerUrl("nats", "b", 2, null, ""),
                                new ServerUrl("nats", "::1", 3, null, "")))
                        .advertise("x:4")
                        .noAdvertise(true)
                        .connectRetries(5)
                        .connectBackoff(true)
                        .importSubjects(SubjectRules.allow("in.>"))
                        .exportSubjects(new SubjectRules(List.of("out.>"), List.of("out.x")))
                        .poolSize(7)
                        .compression(CompressionOptions.of(CompressionMode.S2_FAST))
                        .accounts(List.of("A"))
                        .pingInterval(Duration.ofSeconds(10))
                        .pingMax(3)
                        .writeDeadline(Duration.ofSeconds(4))
                        .writeTimeout(WriteTimeoutPolicy.CLOSE)
                        .build());
    }

    /** Many single servers have a block without routes, the official image's default file among them. */
    @ParameterizedTest
    @ValueSource(strings = {"cluster {}", "cluster { routes: [] }", "cluster { routes: [ \"nats://h:6222\" ] }"})
    void shouldHaveNoClusterWithoutAPort(String text) {
        LoadedConfig loaded = load(text);

        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.options().cluster().enabled()).isFalse();
    }

    @Test
    void shouldNotTakeAMisspeltFieldForNoRoutes() {
        assertThatThrownBy(() -> load("cluster { route: [ \"nats://h:6222\" ] }"))
                .hasMessageEndingWith("unknown field \"route\"");
    }
}
