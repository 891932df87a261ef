package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import io.nats.client.Connection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Certificates that are replaced while the application runs, on both sides. */
@Tag("full")
class SslReloadTest {
    private static final Path CERTIFICATES = Path.of("../nats-broker/src/test/resources/tls");

    private static String file(String name) {
        return "file:" + CERTIFICATES.resolve(name);
    }

    @Test
    void shouldConnectAgainWithTheCertificatesOfTheDay() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SslAutoConfiguration.class, NatsBrokerAutoConfiguration.class, NatsAutoConfiguration.class))
                .withPropertyValues(ClientFixture.properties())
                .withPropertyValues(
                        "nats.broker.embedded=true",
                        "nats.broker.tls.timeout=" + LIMIT,
                        "nats.broker.tls.bundle=server",
                        "nats.ssl.bundle=client",
                        "nats.reconnect.delay=20ms",
                        "spring.ssl.bundle.pem.server.keystore.certificate=" + file("server-ec.pem"),
                        "spring.ssl.bundle.pem.server.keystore.private-key=" + file("server-ec-key.pem"),
                        "spring.ssl.bundle.pem.client.truststore.certificate=" + file("server-ec.pem"),
                        "spring.ssl.bundle.pem.next-server.keystore.certificate=" + file("server-rsa.pem"),
                        "spring.ssl.bundle.pem.next-server.keystore.private-key=" + file("server-rsa-key.pem"),
                        "spring.ssl.bundle.pem.next-client.truststore.certificate=" + file("server-rsa.pem"))
                .run(context -> {
                    // given
                    assertThat(context).hasNotFailed();
                    Connection connection = context.getBean(Connection.class);
                    assertThat(connection.getStatus()).isEqualTo(Connection.Status.CONNECTED);

                    // when the server has another certificate, and the client trusts only that
                    SslBundles bundles = context.getBean(SslBundles.class);
                    SslBundleRegistry registry = context.getBean(SslBundleRegistry.class);
                    registry.updateBundle("server", bundles.getBundle("next-server"));
                    registry.updateBundle("client", bundles.getBundle("next-client"));
                    CompletableFuture<Void> reconnecting = CompletableFuture.runAsync(() -> reconnect(connection));

                    // then
                    await().untilAsserted(() -> {
                        assertThat(connection.getStatistics().getReconnects()).isEqualTo(1);
                        assertThat(connection.getStatus()).isEqualTo(Connection.Status.CONNECTED);
                    });
                    reconnecting.join();
                });
    }

    private static void reconnect(Connection connection) {
        try {
            connection.forceReconnect();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
