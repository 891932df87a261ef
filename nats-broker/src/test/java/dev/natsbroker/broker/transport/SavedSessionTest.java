package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that takes up the TLS session of an earlier connection is checked like one that comes for the first time. */
@Tag("full")
class SavedSessionTest {
    private static final Duration LIFE_OF_CERTIFICATES = Duration.ofDays(365 * 40);

    /** A new connection of the same client, which brings its saved session along. */
    private static String connect(TlsServer server, SSLContext client, String version) throws IOException {
        try (TlsClient connection = server.dial()) {
            connection.readLine();
            connection.startTls(client, "localhost", parameters -> parameters.setProtocols(new String[] {version}));
            return connection.ping();
        } catch (IOException e) {
            return "refused";
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void shouldRejectACertificateThatHasExpiredSince(String version) throws IOException {
        // given
        ManualClock clock = new ManualClock(Instant.now());
        SSLContext client = TlsFiles.client("client");
        try (TlsServer server = TlsServer.start(TlsFiles.verifyingServer(), options -> options, clock)) {
            assertThat(connect(server, client, version)).isEqualTo("PONG\r\n");
            assertThat(connect(server, client, version)).isEqualTo("PONG\r\n");

            // when
            clock.advance(LIFE_OF_CERTIFICATES);

            // then
            assertThat(connect(server, client, version)).isNotEqualTo("PONG\r\n");
            assertThat(server.log()).anyMatch(line -> line.contains("x509: certificate has expired"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void shouldHoldTheClientToReloadedSettings(String version) throws IOException {
        // given
        SSLContext withCertificate = TlsFiles.client("client");
        SSLContext without = TlsFiles.client(null);
        try (TlsServer server = TlsServer.start(TlsFiles.server("server-rsa"))) {
            assertThat(connect(server, without, version)).isEqualTo("PONG\r\n");

            // when, then
            server.reload(TlsFiles.verifyingServer());
            assertThat(connect(server, without, version)).isNotEqualTo("PONG\r\n");
            assertThat(connect(server, withCertificate, version)).isEqualTo("PONG\r\n");

            server.reload(TlsFiles.verifyingServer().pinnedCerts(Set.of("0".repeat(64))));
            assertThat(connect(server, withCertificate, version)).isNotEqualTo("PONG\r\n");

            server.reload(otherAuthority());
            assertThat(connect(server, withCertificate, version)).isNotEqualTo("PONG\r\n");

            server.reload(TlsFiles.verifyingServer());
            assertThat(connect(server, withCertificate, version)).isEqualTo("PONG\r\n");
        }
    }

    private static TlsOptions.Builder otherAuthority() {
        return TlsFiles.verifyingServer().caFile(TlsFiles.path("other-ca.pem"));
    }
}
