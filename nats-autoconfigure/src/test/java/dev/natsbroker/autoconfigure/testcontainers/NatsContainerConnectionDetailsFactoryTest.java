package dev.natsbroker.autoconfigure.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.client.NatsConnectionDetails;
import dev.natsbroker.autoconfigure.client.StartedServer;
import io.nats.client.Connection;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.context.ImportTestcontainers;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/** With containers that are not started, but say that they are where the broker of the test is: there need be no Docker. */
@Tag("full")
class NatsContainerConnectionDetailsFactoryTest {
    private static final String DIGEST = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final ApplicationContextRunner contextRunner = NATS.contextRunner()
            .withConfiguration(AutoConfigurations.of(ServiceConnectionAutoConfiguration.class))
            .withPropertyValues("nats.servers=" + ClientFixture.NO_SERVER);

    @Test
    void shouldConnectToAContainer() {
        contextRunner.withUserConfiguration(ContainerConfiguration.class).run(context -> {
            NatsConnectionDetails details = context.getBean(NatsConnectionDetails.class);
            assertThat(details.getServers())
                    .containsExactly("nats://127.0.0.1:" + NATS.broker().port());
            assertThat(details.getUsername()).isNull();
            assertThat(details.getSslBundle()).isNull();
            assertThat(context.getBean(Connection.class).getServerInfo().getServerId())
                    .isEqualTo(NATS.broker().serverId());
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nats-broker",
                "acme/nats-broker:0.6.0",
                "localhost:5000/nats-broker",
                "example.com:5000/a/b/nats-broker@sha256:" + DIGEST,
                "acme/nats-broker@sha256:" + DIGEST
            })
    void shouldRecognizeOurImage(String image) {
        WithoutName.broker = new NotStarted(image).withCommand("--auth", "s3cret");

        contextRunner
                .withUserConfiguration(WithoutName.class)
                .run(context -> assertThat(
                                context.getBean(NatsConnectionDetails.class).getToken())
                        .isEqualTo("s3cret"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"my-nats-broker", "nats-broker/console", "redis:nats-broker", "acme/nats"})
    void shouldPassOverOtherImages(String image) {
        WithoutName.broker = new NotStarted(image);

        contextRunner
                .withUserConfiguration(WithoutName.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("No ConnectionDetails found"));
    }

    @Test
    void shouldLetTheCertificateHaveALocalNameOrANetworkAlias() {
        WithoutName.broker = new NotStarted().withNetworkAliases("queue");

        contextRunner
                .withUserConfiguration(WithoutName.class)
                .run(context -> assertThat(context.getBean(StartedServer.class).certificateNames())
                        .contains("localhost", "queue"));
    }

    @Test
    void shouldReadAuthenticationFromTheEnvironment() {
        contextRunner
                .withPropertyValues("nats.startup=background")
                .withUserConfiguration(SecuredContainerConfiguration.class)
                .run(context -> {
                    NatsConnectionDetails details = context.getBean(NatsConnectionDetails.class);
                    assertThat(details.getUsername()).isEqualTo("alice");
                    assertThat(details.getPassword()).isEqualTo("secret");
                    assertThat(details.getToken()).isNull();
                });
    }

    @Test
    void shouldReadAuthenticationFromTheCommand() {
        contextRunner
                .withPropertyValues("nats.startup=background")
                .withUserConfiguration(CommandConfiguration.class)
                .run(context -> assertThat(
                                context.getBean(NatsConnectionDetails.class).getToken())
                        .isEqualTo("s3cret"));
    }

    @Configuration(proxyBeanMethods = false)
    @ImportTestcontainers
    static class WithoutName {
        @ServiceConnection
        static GenericContainer<?> broker = new NotStarted();
    }

    @Configuration(proxyBeanMethods = false)
    static class CommandConfiguration {
        @Bean
        @ServiceConnection("nats")
        GenericContainer<?> broker() {
            return new NotStarted().withCommand("--auth", "s3cret");
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class ContainerConfiguration {
        @Bean
        @ServiceConnection("nats")
        GenericContainer<?> broker() {
            return new NotStarted();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class SecuredContainerConfiguration {
        @Bean
        @ServiceConnection("nats")
        GenericContainer<?> broker() {
            return new NotStarted().withEnv(Map.of("NATS_USER", "alice", "NATS_PASSWORD", "secret"));
        }
    }

    private static final class NotStarted extends GenericContainer<NotStarted> {
        private final String image;

        NotStarted() {
            this("nats:2.12");
        }

        NotStarted(String image) {
            super(DockerImageName.parse(image));
            this.image = image;
        }

        /** The inherited method pulls the image. */
        @Override
        public String getDockerImageName() {
            return image;
        }

        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public String getHost() {
            return "127.0.0.1";
        }

        @Override
        public Integer getMappedPort(int originalPort) {
            assertThat(originalPort).isEqualTo(4222);
            return NATS.broker().port();
        }
    }
}
