package dev.natsbroker.autoconfigure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.natsbroker.broker.auth.OpenPorts;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ServersView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

/** Which ports of an application's broker the network can reach. A broker with such a port is never started. */
@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class LoopbackPortsTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger("dev.natsbroker.broker");

    @TempDir
    private Path folder;

    @BeforeEach
    void showAdvice() {
        LOGGER.setLevel(Level.INFO);
    }

    @AfterEach
    void restoreLog() {
        LOGGER.setLevel(null);
    }

    private ApplicationContextRunner application(String properties) {
        String ports = "port=0 http-port=-1 mqtt.port=-1 websocket.port=-1 websocket.no-tls=true leaf-nodes.port=-1 ";
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(NatsBrokerAutoConfiguration.class))
                .withPropertyValues("nats.broker.server-name=one", "nats.broker.jetstream.store-dir=" + folder)
                .withPropertyValues(Stream.of((ports + properties).split(" +", -1))
                        .map(property -> "nats.broker." + property)
                        .toArray(String[]::new));
    }

    private static void assertReachable(ApplicationContextRunner application, String ports) {
        application
                .withInitializer(context -> context.addBeanFactoryPostProcessor(beans -> {
                    new LazyInitializationBeanFactoryPostProcessor().postProcessBeanFactory(beans);
                    ((BeanDefinitionRegistry) beans).removeBeanDefinition("natsBrokerLifecycle");
                }))
                .run(context -> assertThat(
                                reachable(OpenPorts.onLoopback(context.getBean(BrokerOptions.class), host -> {})))
                        .isEqualTo(ports));
    }

    private static String reachable(BrokerOptions options) {
        Map<String, String> hosts = Map.of(
                "client", options.listen().host(),
                "http", options.monitorHost(),
                "mqtt", options.mqtt().host(),
                "websocket", options.webSocket().host(),
                "leaf", options.leafNodes().host(),
                "cluster", options.cluster().enabled() ? options.cluster().host() : LOOPBACK,
                "gateway", options.gateway().enabled() ? options.gateway().host() : LOOPBACK,
                "console", options.console().enabled() ? options.consoleHost() : LOOPBACK);
        return String.join(
                " ",
                hosts.keySet().stream()
                        .filter(port -> !LOOPBACK.equals(hosts.get(port)))
                        .sorted()
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "enabled=true, ''",
        "embedded=true, ''",
        "enabled=true listen=0, ''",
        "enabled=true console.port=-1 cluster.port=-1 gateway.port=-1 gateway.name=a, ''",
        "enabled=true accounts.SYS.users[0].user=a accounts.SYS.users[0].password=b system-account=SYS, ''",
        "enabled=true host=0.0.0.0, client http",
        "enabled=true http-host=0.0.0.0 mqtt.listen=0.0.0.0:-1, http mqtt",
        "enabled=true authorization.token=t console.port=-1 cluster.port=-1, client console leaf mqtt websocket",
        "embedded=true authorization.token=t console.port=-1, leaf mqtt websocket",
        "enabled=true mqtt.authorization.token=t, mqtt",
        "enabled=true websocket.authorization.token=t console.port=-1, console",
        "enabled=true cluster.port=-1 cluster.user=a cluster.password=b, cluster",
        "enabled=true authorization.users[0].user=a no-auth-user=a, client leaf mqtt websocket"
    })
    void shouldOpenOnlyPortsWithALoginOrAHost(String properties, String ports) {
        assertReachable(application(properties), ports);
    }

    @ParameterizedTest
    @CsvSource({"false, client", "true, ''"})
    void shouldTakeARequiredCertificateForALogin(boolean allowsPlainText, String ports) {
        assertReachable(
                application("enabled=true tls.cert-file=a.pem tls.key-file=a.key tls.verify=true allow-non-tls="
                        + allowsPlainText),
                ports);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "enabled | listen: 4222, mqtt { listen: \":1883\" }, http: 8222 | ''",
                "embedded | listen: 4222 | ''",
                "enabled | mqtt { port: 1 }, websocket { port: 2, no_tls: true }, leafnodes { port: 3 } | ''",
                "enabled | cluster { port: 1 }, gateway { name: a, port: 2 }, console { port: 3 } | ''",
                "embedded | listen: 4222, authorization { token: t } | client leaf mqtt websocket",
                "enabled | listen: \"0.0.0.0:4222\", mqtt { host: 0.0.0.0 } | client http mqtt"
            })
    void shouldTakeHostsFromTheFile(String mode, String text, String ports) throws IOException {
        Path file = Files.writeString(folder.resolve("nats.conf"), text);

        assertReachable(application(mode + "=true").withPropertyValues("nats.broker.config-file=" + file), ports);
    }

    @Test
    void shouldTakeHostsAndLoginsFromACustomizer() {
        assertReachable(
                application("enabled=true")
                        .withBean(
                                NatsBrokerOptionsCustomizer.class,
                                () -> options -> options.mqtt(m -> m.host("0.0.0.0"))),
                "mqtt");
        assertReachable(
                application("enabled=true")
                        .withBean(NatsBrokerOptionsCustomizer.class, () -> options -> options.token("t")),
                "client leaf mqtt websocket");
    }

    @Test
    void shouldKeepTheDefaultsOfTheExecutable() {
        BrokerOptions options =
                NatsBrokerOptionsMapper.bind(new MockEnvironment().withProperty("nats.broker.mqtt.port", "1883"));

        assertThat(reachable(options)).isEqualTo("client http leaf mqtt websocket");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldListenOnLoopbackAndSayHowToChangeThat(boolean hasOwnOptions, CapturedOutput log) {
        ApplicationContextRunner application = application("enabled=true");
        if (hasOwnOptions) {
            application = application.withBean(
                    BrokerOptions.class,
                    () -> BrokerOptions.builder()
                            .port(0)
                            .leafNodes(leaf -> leaf.port(-1))
                            .build());
        }

        application.run(context -> {
            BrokerView view =
                    context.getBean(NatsBrokerLifecycle.class).broker().view();
            ServersView links = Objects.requireNonNull(view.servers());
            assertThat(Stream.of(view.clientAddress(), links.leafNodeAddress()))
                    .allMatch(address -> address != null && address.getAddress().isLoopbackAddress());
            assertThat(log).containsOnlyOnce("nats.broker.host").containsOnlyOnce("nats.broker.leaf-nodes.host");
        });
    }
}
