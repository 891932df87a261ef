package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CommandLine;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.transport.TestAuthority;
import dev.natsbroker.broker.transport.TlsClient;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** {@code verify: optional} of a {@code tls} block. */
@Tag("full")
class OptionalCertificatesTest {
    private static final Path CERT = TlsFiles.path("server-rsa.pem");
    private static final Path KEY = TlsFiles.path("server-rsa-key.pem");

    @AutoClose
    private final TestAuthority authority = new TestAuthority();

    private final Path folder;
    private final Path ca;

    OptionalCertificatesTest(@TempDir Path folder) {
        this.folder = folder;
        ca = authority.writeTo(folder);
    }

    private String tls(Path trusted, String more) {
        return "tls { cert_file: '%s', key_file: '%s', ca_file: '%s', %s }".formatted(CERT, KEY, trusted, more);
    }

    /** The number of certificates that the server has verified; -1 if it refuses the client. */
    private static int verifiedOf(EmbeddedServer server, SSLContext context) throws IOException {
        try (TlsClient client = TlsClient.dial(server.port())) {
            client.readLine();
            try {
                client.startTls(context).send("CONNECT {\"verbose\":false}\r\nPING\r\n");
                if (!client.readLine().startsWith("PONG")) {
                    return -1;
                }
            } catch (IOException refused) {
                return -1;
            }
            JsonNode open = HttpPage.of(server, "/connz?auth=true").json().path("connections");
            return open.get(open.size() - 1).path("tls_peer_certs").size();
        }
    }

    @Test
    void shouldVerifyACertificateOnlyIfOneIsShown() throws IOException {
        try (EmbeddedServer server = EmbeddedServer.start("http_port: -1\n" + tls(ca, "verify: optional"))) {
            assertThat(verifiedOf(server, TlsFiles.client(null))).isZero();
            assertThat(verifiedOf(server, authority.client(false))).isPositive();
            assertThat(HttpPage.of(server, "/varz").json().has("tls_verify")).isFalse();

            server.reload("http_port: -1\n" + tls(ca, "verify: true"));
            assertThat(verifiedOf(server, TlsFiles.client(null))).isEqualTo(-1);
        }
    }

    @Test
    void shouldRefuseACertificateOfAnotherAuthority() throws IOException {
        try (TestAuthority namesake = new TestAuthority();
                EmbeddedServer server = EmbeddedServer.start("http_port: -1\n"
                        + tls(namesake.writeTo(Files.createDirectory(folder.resolve("other"))), "verify: Optional"))) {
            assertThat(verifiedOf(server, namesake.client(false))).isPositive();
            assertThat(verifiedOf(server, authority.client(false))).isEqualTo(-1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            verify: optional, verify_and_map: true | cannot combine 'verify: optional'
            verify: optional, ocsp_peer: true      | requires TLS verify
            verify: maybe                          | a boolean or 'optional'
            """)
    void shouldRefuse(String keys, String error) {
        assertThatThrownBy(() -> EmbeddedServer.start(tls(ca, keys)).close()).hasMessageContaining(error);
    }

    @Test
    void shouldStillRequireTheCertificateOfARoute() {
        var loaded = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("cluster { port: -1, " + tls(ca, "verify: optional") + " }", BrokerOptions.defaults());

        assertThat(loaded.options().cluster().tls().verify()).isTrue();
        assertThat(loaded.notes()).anyMatch(note -> note.contains("\"verify\" has no effect"));
    }

    @Test
    void shouldTakeItAsAFlag() throws IOException {
        BrokerOptions options = CommandLine.parse(
                        "-a=127.0.0.1",
                        "-p=-1",
                        "-m=-1",
                        "--tlsverify=optional",
                        "--tlscert=" + CERT,
                        "--tlskey=" + KEY,
                        "--tlscacert=" + ca)
                .load(ConfigLoader.ofProcess(MappingCheck.NONE), BrokerOptions.defaults())
                .options();

        assertThat(options.tls()).isNotNull();
        try (EmbeddedServer server = EmbeddedServer.start(options, new ArrayList<>())) {
            assertThat(verifiedOf(server, TlsFiles.client(null))).isZero();
            assertThat(verifiedOf(server, authority.client(false))).isPositive();
        }
    }
}
