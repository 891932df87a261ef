package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TestAuthority;
import dev.natsbroker.broker.transport.TestAuthority.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether a server shows that its certificate was not revoked (OCSP stapling), as nats-server 2.15.1 does. */
@Tag("full")
class StapledCertificatesTest {

    private final TestAuthority authority = new TestAuthority();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        authority.close();
    }

    private TestServer start(String ocsp, boolean demands) {
        TlsOptions files = authority.server(folder, demands).build();
        return TestServer.start(
                "tls { cert_file: '" + files.certFile() + "', key_file: '" + files.keyFile() + "', timeout: 5 }",
                "store_dir: '" + folder + "'",
                "ocsp: " + ocsp);
    }

    private boolean isStapled(TestServer server) throws IOException {
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            plain.setSoTimeout(Await.LIMIT_MILLIS);
            int b = 0;
            while (b != '\n') {
                b = plain.getInputStream().read(); // INFO
            }
            try (SSLSocket tls = (SSLSocket) authority
                    .trustingClient()
                    .getSocketFactory()
                    .createSocket(plain, "localhost", server.port(), true)) {
                tls.getOutputStream()
                        .write("CONNECT {\"verbose\":false}\r\nPING\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(tls.getInputStream().readNBytes(4)).asString().isEqualTo("PONG");
                return !((ExtendedSSLSession) tls.getSession())
                        .getStatusResponses()
                        .isEmpty();
            }
        }
    }

    @Test
    void shouldLeaveTheTlsOfItsJvmAsItIs() throws IOException {
        List<Provider> providers = List.of(Security.getProviders());

        try (TestServer server = start("{ mode: always }", false)) {
            assertThat(isStapled(server)).isTrue();

            assertThat(System.getProperties().stringPropertyNames()).noneMatch(name -> name.startsWith("jdk.tls."));
            assertThat(Security.getProviders()).containsExactlyElementsOf(providers);
            try (TestServer later = start("false", false)) {
                assertThat(isStapled(later)).isFalse();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "false, true, false",
        "true, false, false",
        "true, true, true",
        "{ mode: never }, true, false",
        "{ mode: auto }, false, false",
        "{ mode: auto }, true, true",
        "{ mode: must }, false, false",
        "{ mode: must }, true, true",
        "{ mode: always }, false, true"
    })
    void shouldStapleWhereItIsAskedFor(String ocsp, boolean demands, boolean isStapled) throws IOException {
        try (TestServer server = start(ocsp, demands)) {
            assertThat(isStapled(server)).isEqualTo(isStapled);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "{ mode: always }, REVOKED, revoked",
        "{ mode: must }, REVOKED, revoked",
        "{ mode: always }, UNKNOWN, unknown",
        "{ mode: auto }, NONE, exhausted ocsp servers",
        "{ mode: always }, NONE, exhausted ocsp servers"
    })
    void shouldNotStartWithACertificateThatIsNotValid(String ocsp, Answer answer, String why) {
        authority.say(answer);

        assertThatThrownBy(() -> start(ocsp, true)).hasMessageContaining(why);
    }
}
