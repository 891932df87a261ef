package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.broker.config.TlsOptions;
import io.netty.handler.ssl.OpenSsl;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsProviderTest {
    @AfterEach
    void clearProperty() {
        System.clearProperty(TlsProvider.PROPERTY);
    }

    @ParameterizedTest
    @CsvSource({"server-rsa", "server-ec"})
    void shouldUseBoringSslWhereItLoads(String certificate) {
        assumeTrue(OpenSsl.isAvailable(), "the build has BoringSSL for Linux with glibc only");

        assertThat(logOf(TlsFiles.server(certificate)))
                .contains("[INF] TLS provider for client connections: BoringSSL");
    }

    @Test
    void shouldSayWhyItUsesTheJdk() {
        assertThat(logOf(TlsFiles.verifyingServer()))
                .anyMatch(line -> line.endsWith("JDK (client certificates are verified)"));
        assertThat(logOf(TlsFiles.server("server-ed25519")))
                .anyMatch(line -> line.endsWith("JDK (the keys are neither all RSA nor all ECDSA)"));
        System.setProperty(TlsProvider.PROPERTY, "jdk");
        assertThat(logOf(TlsFiles.server("server-ec")))
                .anyMatch(line -> line.endsWith("JDK (natsbroker.tls.provider is jdk)"));
    }

    @Test
    void shouldRejectAnUnknownProvider() {
        System.setProperty(TlsProvider.PROPERTY, "openssl");

        assertThatThrownBy(() -> logOf(TlsFiles.server("server-ec")))
                .hasMessageContaining("natsbroker.tls.provider is 'openssl': use auto or jdk");
    }

    private static List<String> logOf(TlsOptions.Builder tls) {
        try (TlsServer server = TlsServer.start(tls)) {
            return server.log();
        }
    }
}
