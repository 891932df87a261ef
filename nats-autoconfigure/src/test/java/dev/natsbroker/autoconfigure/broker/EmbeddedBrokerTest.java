package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsConnectionDetails;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsTemplate;
import io.nats.client.Connection;
import io.nats.client.NKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

@Tag("full")
class EmbeddedBrokerTest {
    private static final Path CERTIFICATES = Path.of("../nats-broker/src/test/resources/tls");

    private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SslAutoConfiguration.class, NatsBrokerAutoConfiguration.class, NatsAutoConfiguration.class))
            .withPropertyValues(ClientFixture.properties())
            .withPropertyValues("nats.broker.embedded=true", "nats.jetstream.streams.ORDERS.subjects=orders");

    @Test
    void shouldServeItsOwnApplication() {
        AtomicReference<Path> store = new AtomicReference<>();

        contextRunner.run(context -> {
            assertThat(context).hasNotFailed();
            BrokerOptions options =
                    context.getBean(NatsBrokerLifecycle.class).broker().options();
            store.set(options.jetStream().storeDirectory());
            assertThat(options.listen().host()).isEqualTo("127.0.0.1");
            assertThat(store.get()).exists();
            assertThat(context.getBean(JetStreamTemplate.class)
                            .publish("orders", "x")
                            .getSeqno())
                    .isEqualTo(1);
            assertThat(context.getBean(Connection.class).getServerInfo().getServerId())
                    .isEqualTo(
                            context.getBean(NatsBrokerLifecycle.class).broker().serverId());
        });

        assertThat(store.get()).doesNotExist();
    }

    @Test
    void shouldFollowTheProperties(@TempDir Path folder) {
        contextRunner
                .withPropertyValues(
                        "nats.broker.jetstream.store-dir=" + folder,
                        "nats.broker.authorization.user=alice",
                        "nats.broker.authorization.password=secret",
                        "nats.username=alice",
                        "nats.password=secret")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBean(NatsBrokerLifecycle.class)
                                    .broker()
                                    .options()
                                    .jetStream()
                                    .storeDirectory())
                            .isEqualTo(folder);
                });
        assertThat(folder).isNotEmptyDirectory();
    }

    @Test
    void shouldFollowTheConfigurationFile(@TempDir Path folder) throws Exception {
        Path store = folder.resolve("store");
        Path file = Files.writeString(
                folder.resolve("nats.conf"), "host: localhost\njetstream { store_dir: \"" + store + "\" }\n");

        contextRunner.withPropertyValues("nats.broker.config-file=" + file).run(context -> {
            assertThat(context).hasNotFailed();
            BrokerOptions options =
                    context.getBean(NatsBrokerLifecycle.class).broker().options();
            assertThat(options.listen().host()).isEqualTo("localhost");
            assertThat(options.jetStream().storeDirectory()).isEqualTo(store);
        });
        assertThat(store).isNotEmptyDirectory();
    }

    @Test
    void shouldSyncOnlyAStoreThatItKeeps(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("nats.conf"), "jetstream { store_dir: '" + folder + "' }");
        NatsBrokerOptionsCustomizer customizer = options -> options.jetStream(js -> js.storeDirectory(folder));

        assertThat(syncsOf(contextRunner, folder)).isZero();
        assertThat(syncsOf(contextRunner.withPropertyValues("nats.broker.jetstream.store-dir=" + folder), folder))
                .isPositive();
        assertThat(syncsOf(contextRunner.withPropertyValues("nats.broker.config-file=" + file), folder))
                .isPositive();
        assertThat(syncsOf(contextRunner.withBean(NatsBrokerOptionsCustomizer.class, () -> customizer), folder))
                .isPositive();
    }

    private static long syncsOf(ApplicationContextRunner application, Path folder) throws Exception {
        Path events = folder.resolve("syncs.jfr");
        AtomicReference<Path> store = new AtomicReference<>();
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            application.run(context -> {
                store.set(context.getBean(BrokerOptions.class).jetStream().storeDirectory());
                context.getBean(JetStreamTemplate.class).publish("orders", "x");
            });
            recording.dump(events);
        }
        return RecordingFile.readAllEvents(events).stream()
                .filter(event ->
                        Path.of(String.valueOf(event.getString("path"))).startsWith(store.get()))
                .count();
    }

    @Test
    void shouldLetItsApplicationInByAnNkey() throws Exception {
        NKey key = NKey.createUser(null);

        contextRunner
                .withPropertyValues(
                        "nats.broker.authorization.users[0].nkey=" + new String(key.getPublicKey()),
                        "nats.broker.authorization.timeout=" + LIMIT,
                        "nats.nkey-seed=" + new String(key.getSeed()))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldSpeakTlsWithItsApplication() {
        contextRunner
                .withPropertyValues(
                        "nats.broker.tls.bundle=server",
                        "nats.broker.tls.timeout=" + LIMIT,
                        "spring.ssl.bundle.pem.server.keystore.certificate=file:"
                                + CERTIFICATES.resolve("server-ec.pem"),
                        "spring.ssl.bundle.pem.server.keystore.private-key=file:"
                                + CERTIFICATES.resolve("server-ec-key.pem"),
                        "nats.ssl.bundle=client",
                        "spring.ssl.bundle.pem.client.truststore.certificate=file:" + CERTIFICATES.resolve("ca.pem"))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    Connection connection = context.getBean(Connection.class);
                    assertThat(connection.getServerInfo().isTLSRequired()).isTrue();
                    assertThat(connection.getOptions().getSslContext()).isNotNull();
                    assertThat(context.getBean(JetStreamTemplate.class)
                                    .publish("orders", "x")
                                    .getSeqno())
                            .isEqualTo(1);
                });
    }

    @Test
    void shouldAskItsApplicationForACertificate() {
        String[] properties = {
            "nats.broker.tls.cert-file=" + CERTIFICATES.resolve("server-ec.pem"),
            "nats.broker.tls.key-file=" + CERTIFICATES.resolve("server-ec-key.pem"),
            "nats.broker.tls.ca-file=" + CERTIFICATES.resolve("ca.pem"),
            "nats.broker.tls.verify=true",
            "nats.broker.tls.timeout=" + LIMIT,
            "nats.broker.tls.handshake-first=true",
            "nats.ssl.bundle=client",
            "nats.ssl.tls-first=true",
            "spring.ssl.bundle.pem.client.truststore.certificate=file:" + CERTIFICATES.resolve("ca.pem")
        };
        contextRunner
                .withPropertyValues(properties)
                // The client library notices the refusal only when its time is over.
                .withPropertyValues("nats.connect-timeout=2s")
                .run(context -> assertThat(context).getFailure().hasRootCauseInstanceOf(Exception.class));
        contextRunner
                .withPropertyValues(properties)
                .withPropertyValues(
                        "spring.ssl.bundle.pem.client.keystore.certificate=file:" + CERTIFICATES.resolve("client.pem"),
                        "spring.ssl.bundle.pem.client.keystore.private-key=file:"
                                + CERTIFICATES.resolve("client-key.pem"))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldBeThereForBeansThatConnectEarly() {
        contextRunner
                .withInitializer(context -> context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
                    @Override
                    public Object postProcessAfterInitialization(Object bean, String name) {
                        if (bean instanceof NatsTemplate template) {
                            template.publish("early", "x");
                        }
                        return bean;
                    }
                }))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldGiveWayToOtherDetails() {
        contextRunner
                .withBean("details", NatsConnectionDetails.class, () -> () -> List.of(ClientFixture.NO_SERVER))
                .withPropertyValues("nats.startup=background", "nats.jetstream.provision=none")
                .run(context ->
                        assertThat(context).hasNotFailed().doesNotHaveBean(EmbeddedBrokerConnectionDetails.class));
    }

    @Test
    void shouldServeOthersWithoutTheClientSide() {
        contextRunner
                .withClassLoader(new FilteredClassLoader(NatsConnectionFactory.class))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(NatsBrokerLifecycle.class)
                        .doesNotHaveBean(NatsConnectionDetails.class));
    }

    @Test
    void shouldGiveWayToServersThatAreNamed(@TempDir Path folder) throws Exception {
        NatsBroker production = ClientFixture.start(0, folder);
        try {
            withServers(production).run(context -> {
                assertThat(context).hasNotFailed().doesNotHaveBean(NatsBrokerLifecycle.class);
                assertThat(serverId(context)).isEqualTo(production.serverId());
                assertThat(context).hasSingleBean(OverruledBrokerAutoConfiguration.class);
            });
        } finally {
            ClientFixture.stop(production);
        }
    }

    @Test
    void shouldWinOverServersIfItIsToBeUsedAlways(@TempDir Path folder) throws Exception {
        NatsBroker production = ClientFixture.start(0, folder);
        try {
            withServers(production)
                    .withPropertyValues("nats.broker.embedded=always")
                    .run(context -> assertThat(serverId(context))
                            .isEqualTo(context.getBean(NatsBrokerLifecycle.class)
                                    .broker()
                                    .serverId()));
        } finally {
            ClientFixture.stop(production);
        }
    }

    @Test
    void shouldStayPrivateBesideServersThatAreNamed(@TempDir Path folder) throws Exception {
        NatsBroker production = ClientFixture.start(0, folder);
        try {
            withServers(production)
                    .withPropertyValues("nats.broker.enabled=true")
                    .run(context -> {
                        assertThat(serverId(context)).isEqualTo(production.serverId());
                        assertThat(context.getBean(NatsBrokerLifecycle.class)
                                        .broker()
                                        .options()
                                        .listen()
                                        .host())
                                .isEqualTo("127.0.0.1");
                    });
        } finally {
            ClientFixture.stop(production);
        }
    }

    private ApplicationContextRunner withServers(NatsBroker production) {
        return contextRunner
                .withConfiguration(AutoConfigurations.of(OverruledBrokerAutoConfiguration.class))
                .withPropertyValues("nats.servers=" + production.clientUri());
    }

    private static String serverId(ApplicationContext context) {
        return context.getBean(Connection.class).getServerInfo().getServerId();
    }

    @Test
    void shouldTellThoseWhoListenForEvents() {
        contextRunner
                .withBean(Witness.class, Witness::new)
                .run(context -> assertThat(context.getBean(Witness.class).ports)
                        .containsExactly(context.getBean(NatsBrokerLifecycle.class)
                                .broker()
                                .port()));
    }

    @Test
    void shouldBeThereForBeansThatAreMadeAfterTheConnection() {
        contextRunner
                .withUserConfiguration(EarlyConfiguration.class)
                .run(context -> assertThat(context.getBean("early", Early.class).port())
                        .isEqualTo(context.getBean(NatsBrokerLifecycle.class)
                                .broker()
                                .port()));
    }

    record Early(int port) {}

    @Configuration(proxyBeanMethods = false)
    static class EarlyConfiguration {
        @Bean
        Early early(NatsConnectionFactory connections, Environment environment) {
            return new Early(environment.getRequiredProperty("local.nats.port", Integer.class));
        }
    }

    static class Witness {
        final List<Integer> ports = new ArrayList<>();

        @EventListener
        void on(NatsBrokerStartedEvent event) {
            ports.add(event.getBroker().port());
        }
    }
}
