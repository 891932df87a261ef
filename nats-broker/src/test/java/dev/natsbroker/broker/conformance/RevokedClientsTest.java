package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TestAuthority;
import dev.natsbroker.broker.transport.TestAuthority.Answer;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Clients whose certificates an authority is asked about, as nats-server 2.15.1 lets them in or turns them away. */
@Tag("full")
class RevokedClientsTest {

    private static final String UPGRADE = RawClient.lines(
            "GET / HTTP/1.1",
            "Host: localhost",
            "Upgrade: websocket",
            "Connection: Upgrade",
            "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
            "Sec-WebSocket-Version: 13",
            "");

    private final TestAuthority authority = new TestAuthority();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        authority.close();
    }

    private TestServer start(String ocspPeer) {
        return TestServer.start(tls(ocspPeer));
    }

    private String tls(String ocspPeer) {
        return String.join(
                "\n",
                "tls {",
                "cert_file: '" + TlsFiles.path("server-ec.pem") + "'",
                "key_file: '" + TlsFiles.path("server-ec-key.pem") + "'",
                "ca_file: '" + authority.writeTo(folder) + "'",
                "verify: true",
                "timeout: 5",
                "ocsp_peer: " + ocspPeer,
                "}");
    }

    private static boolean isLetIn(TestServer server, SSLContext client) throws IOException {
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            plain.setSoTimeout(Await.LIMIT_MILLIS);
            int b = 0;
            while (b != '\n') {
                b = plain.getInputStream().read(); // INFO
            }
            try (Socket tls = client.getSocketFactory().createSocket(plain, "localhost", server.port(), true)) {
                tls.getOutputStream()
                        .write("CONNECT {\"verbose\":false}\r\nPING\r\n".getBytes(StandardCharsets.US_ASCII));
                return new String(tls.getInputStream().readNBytes(4), StandardCharsets.US_ASCII).equals("PONG");
            } catch (IOException refused) {
                return false;
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true | GOOD | true",
                "true | REVOKED | false",
                "true | UNKNOWN | false",
                "true | FORGED | false",
                "true | OUT_OF_DATE | false",
                "true | NONE | false",
                "true | MALFORMED | false",
                "true | TOO_LONG | false",
                "false | REVOKED | true",
                "{ unknown_is_good: true } | REVOKED | true",
                "{ verify: true, unknown_is_good: true } | UNKNOWN | true",
                "{ verify: true, unknown_is_good: true } | REVOKED | false",
                "{ verify: true, unknown_is_good: true } | FORGED | false",
                "{ verify: true, allow_when_ca_unreachable: true } | NONE | true",
                "{ verify: true, allow_when_ca_unreachable: true } | REVOKED | false",
                "{ verify: true, allow_when_ca_unreachable: true } | FORGED | false",
                "{ verify: true, allow_when_ca_unreachable: true } | TOO_LONG | true",
                "{ verify: true, warn_only: true } | MALFORMED | true",
                "{ verify: true, warn_only: true } | REVOKED | true",
                "{ verify: true, warn_only: true } | FORGED | true",
                "{ verify: true, warn_only: true } | NONE | true"
            })
    void shouldDoWhatTheAuthoritySays(String ocspPeer, Answer answer, boolean isLetIn) throws IOException {
        authority.say(answer);

        try (TestServer server = start(ocspPeer)) {
            assertThat(isLetIn(server, authority.client(true))).isEqualTo(isLetIn);
        }
    }

    @Test
    void shouldNotAskAboutCertificatesThatNameNoResponder() throws IOException {
        authority.say(Answer.REVOKED);

        try (TestServer server = start("true")) {
            assertThat(isLetIn(server, authority.client(false))).isTrue();
        }
        assertThat(authority.questions()).isZero();
    }

    @Test
    void shouldRememberAnAnswerAsLongAsItHolds() throws IOException {
        SSLContext client = authority.client(true);
        SSLContext other = authority.client(true);

        try (TestServer server = start("true")) {
            assertThat(isLetIn(server, client)).isTrue();
            authority.say(Answer.REVOKED);

            assertThat(isLetIn(server, client)).isTrue();
            assertThat(isLetIn(server, other)).isFalse();
        }
        assertThat(authority.questions()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"GOOD, true", "REVOKED, false"})
    void shouldAskAboutWebSocketClientsToo(Answer answer, boolean isLetIn) throws IOException {
        authority.say(answer);

        try (TestServer server = TestServer.start("websocket { listen: \"127.0.0.1:-1\"", tls("true"), "}")) {
            SSLContext client = authority.client(true);
            assertThat(isUpgraded(server, client)).isEqualTo(isLetIn);
        }
    }

    private static boolean isUpgraded(TestServer server, SSLContext client) throws IOException {
        try (Socket tls =
                client.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), server.webSocketPort())) {
            tls.setSoTimeout(Await.LIMIT_MILLIS);
            tls.getOutputStream().write(UPGRADE.getBytes(StandardCharsets.US_ASCII));
            return new String(tls.getInputStream().readNBytes(12), StandardCharsets.US_ASCII).equals("HTTP/1.1 101");
        } catch (IOException refused) {
            return false;
        }
    }

    @Test
    void shouldNotStartWithoutCertificatesToAskAbout() {
        String conf = tls("true").replace("verify: true", "verify: false");

        assertThatThrownBy(() -> TestServer.start(conf))
                .hasMessageContaining("OCSP peer verification for client connections requires TLS verify (mTLS)");
    }

    @ParameterizedTest
    @CsvSource({"REVOKED, revoked", "UNKNOWN, unknown"})
    void shouldTellTheSystemAccount(Answer answer, String status) throws IOException {
        authority.say(answer);
        try (TestServer server = TestServer.start(
                        tls("{ verify: true, ca_timeout: 20 }"),
                        "allow_non_tls: true",
                        "system_account: S",
                        "accounts { S { users: [{ user: s, password: p }] } }");
                TraceClient links = new TraceClient(server, "s", "$SYS.SERVER.*.OCSP.PEER.LINK.INVALID");
                TraceClient rejections = new TraceClient(server, "s", "$SYS.SERVER.*.OCSP.PEER.CONN.REJECT")) {
            assertThat(isLetIn(server, authority.client(true))).isFalse();

            JsonNode invalid = links.report();
            assertThat(invalid.path("type").asString()).isEqualTo("io.nats.server.advisory.v1.ocsp_peer_link_invalid");
            assertThat(invalid.path("reason").asString()).isEqualTo("Invalid OCSP response status: " + status);
            assertThat(invalid.path("link").propertyNames()).containsExactly("subject", "issuer", "fingerprint", "raw");
            assertThat(invalid.at("/link/issuer").asString()).isEqualTo("CN=Asked CA,O=NATS broker tests");
            assertThat(invalid.at("/link/fingerprint").asString()).hasSize(44);
            JsonNode rejected = rejections.report();
            assertThat(rejected.path("type").asString()).isEqualTo("io.nats.server.advisory.v1.ocsp_peer_reject");
            assertThat(rejected.path("kind").asString()).isEqualTo("Client");
            assertThat(rejected.path("reason").asString()).isEqualTo("client not OCSP valid");
            assertThat(rejected.path("peer")).isEqualTo(invalid.path("peer")).isEqualTo(invalid.path("link"));
        }
    }
}
