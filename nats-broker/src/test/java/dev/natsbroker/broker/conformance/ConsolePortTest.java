package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.console.ConsoleFiles;
import dev.natsbroker.broker.transport.TlsClient;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The port of the {@code console} block, with a page from the test resources. */
class ConsolePortTest {
    private static final String USERS = "authorization { users: [ {user: a, password: b} ] }";
    private static final String LOGIN = "\"user\":\"a\",\"pass\":\"b\"";
    private static final String VIOLATION = "-ERR 'Authorization Violation'\r\n";
    private static final String WEBSOCKET = "websocket { listen: '127.0.0.1:-1', no_tls: true, %s }";

    @AutoClose
    private EmbeddedServer server = EmbeddedServer.start(conf(""));

    private static String conf(String console, String... rest) {
        return "console { port: -1\n" + console + "\n}\n" + String.join("\n", rest) + "\n";
    }

    private void restart(String console, String... rest) {
        server.close();
        server = EmbeddedServer.start(conf(console, rest));
    }

    private static String tls(String more) {
        return "tls { cert_file: '%s', key_file: '%s', ca_file: '%s', %s }"
                .formatted(
                        TlsFiles.path("server-ec.pem"),
                        TlsFiles.path("server-ec-key.pem"),
                        TlsFiles.path("ca.pem"),
                        more);
    }

    private URI uri() {
        return Objects.requireNonNull(server.broker().consoleUri());
    }

    private String request(String line, String host) {
        try (RawClient client = RawClient.dial(uri().getPort())) {
            return client.send(line + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n").readUntilClosed();
        }
    }

    private String get(String path) {
        return request("GET " + path, "localhost");
    }

    private WebSocketClient upgrade(String path, String host, String... headers) {
        return WebSocketClient.send(
                uri().getPort(),
                WebSocketClient.upgrade(0, headers)
                        .replace("GET / ", "GET " + path + " ")
                        .replace("127.0.0.1:0", host));
    }

    private int statusOf(String path, String host, String... headers) {
        try (WebSocketClient client = upgrade(path, host, headers)) {
            return Integer.parseInt(client.answer().get(0).split(" ")[1]);
        }
    }

    private WebSocketClient connect(String... fields) {
        WebSocketClient client = upgrade("/ws", "localhost", "Origin: http://localhost", "Cookie: u=a; p=b");
        client.readInfo();
        return client.sendConnect(fields);
    }

    @Test
    void shouldServeThePageWithAStrictPolicy() {
        assertThat(get("/?x=%"))
                .startsWith("HTTP/1.1 200")
                .contains("text/html", "no-store", "nosniff", "no-referrer", "Test console")
                .contains("default-src 'none'", "connect-src 'self';", "frame-ancestors 'none'")
                .doesNotContain("unsafe", "opener", "cookie");
        assertThat(get("/config.json")).endsWith("\r\n{}");
        assertThat(request("HEAD /", "localhost")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n");
        assertThat(request("POST /", "localhost")).startsWith("HTTP/1.1 405");
    }

    @Test
    void shouldCompressAndCacheAssets() throws IOException {
        URLConnection asset = uri().resolve("/assets/index-1a2b.js").toURL().openConnection();
        asset.setRequestProperty("Accept-Encoding", "br, gzip;q=0.5");

        assertThat(new GZIPInputStream(asset.getInputStream())).hasContent("document.title = 'loaded';\n");
        assertThat(asset.getContentType()).startsWith("text/javascript");
        assertThat(asset.getHeaderField("Cache-Control")).contains("immutable");
    }

    @Test
    void shouldServeNothingElse() {
        restart("", "leafnodes { listen: '127.0.0.1:-1' }");

        for (String path : List.of("/leafnode", "/ws/leafnode", "/mqtt", "/varz", "/assets/", "/../../tls/ca.pem")) {
            assertThat(statusOf(path, "localhost")).as(path).isEqualTo(404);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:9, http://localhost:9, 101",
        "[::1]:9, http://[::1]:9, 101",
        "nats.example, https://nats.example, 101",
        "inner:8280, https://listed.example, 101",
        "localhost:9, http://localhost:8, 403",
        "nats.example, https://other.example, 403",
        "nats.example:443, http://nats.example, 403",
        "localhost, null, 403"
    })
    void shouldUpgradeOnlyItsOwnOrigin(String host, String origin, int status) {
        server.reload(conf("allowed_origins: 'https://listed.example'", USERS));

        assertThat(statusOf("/ws", host, "Origin: " + origin)).isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                USERS + ", no_auth_user: a",
                "authorization { users: [ {user: a} ] }",
                "accounts { SYS { users: [ {user: a, password: b} ] } }, system_account: SYS"
            })
    void shouldRejectUnknownNamesIfALoginTakesNoSecret(String logins) {
        restart("", logins);

        assertThat(statusOf("/ws", "rebound.example", "Origin: http://rebound.example"))
                .isEqualTo(403);
        assertThat(request("GET /", "rebound.example")).contains("403", "allowed_origins");
        assertThat(statusOf("/ws", "127.0.0.1:9", "Origin: http://127.0.0.1:9")).isEqualTo(101);
    }

    @Test
    void shouldIgnoreWhatTheWebSocketBlockGrants() {
        restart("", USERS, WEBSOCKET.formatted("no_auth_user: a, user_cookie: u, pass_cookie: p"));

        try (WebSocketClient anonymous = connect();
                WebSocketClient user = connect(LOGIN)) {
            anonymous.expect(VIOLATION);
            user.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldRejectAUserWithoutPasswordWhomOnlyTheWebSocketPortAdmits() {
        restart(
                "",
                "authorization { users: [ {user: a, allowed_connection_types: [WEBSOCKET]} ] }",
                WEBSOCKET.formatted("no_auth_user: a"));

        try (WebSocketClient anonymous = connect();
                WebSocketClient named = connect("\"user\":\"a\"")) {
            anonymous.expect(VIOLATION);
            named.expect(VIOLATION);
        }
    }

    @Test
    void shouldRequireTheLoginOfTheWebSocketBlockOnAnOpenServer() {
        restart("", WEBSOCKET.formatted("authorization { user: a, password: b }"));

        try (WebSocketClient anonymous = connect();
                WebSocketClient user = connect(LOGIN)) {
            anonymous.expect(VIOLATION);
            user.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldCloseAUserWhoMayNoLongerUseWebSockets() {
        String users = "authorization { users: [ {user: a, password: b, allowed_connection_types: [%s]} ] }";
        server.reload(conf("", users.formatted("WEBSOCKET")));

        try (WebSocketClient user = connect(LOGIN).expectSilenceUntilPong()) {
            server.reload(conf("", users.formatted("STANDARD")));
            user.expect(VIOLATION);
        }
    }

    @Test
    void shouldInheritTheCertificateChecksOfTheClientPort() throws IOException {
        server.close();
        server = EmbeddedServer.startInRealTime(conf("", tls("verify_and_map: true, timeout: 60"), USERS));

        assertThat(uri()).hasScheme("https");
        assertThat(statusOverTls("client", "localhost")).contains("200");
        assertThat(statusOverTls("client", "rebound.example")).contains("403");
        assertThat(statusOverTls(null, "localhost")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'CN=alice,O=NATS broker tests', PONG", "nobody, Authorization Violation"})
    @Tag("full")
    void shouldTakeTheUserFromTheCertificate(String user, String answer) throws IOException {
        String users = "authorization { timeout: 60, users: [ {user: a, password: b}, {user: '" + user + "'} ] }";
        server.close();
        server = EmbeddedServer.startInRealTime(conf("", tls("verify_and_map: true, timeout: 60"), users));
        String connect = "CONNECT {\"verbose\":false" + (user.equals("nobody") ? "," + LOGIN : "") + "}\r\nPING\r\n";

        try (Socket socket = TlsFiles.client("client").getSocketFactory().createSocket("127.0.0.1", uri().getPort())) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            OutputStream out = socket.getOutputStream();
            out.write(WebSocketClient.upgrade(0).replace("GET / ", "GET /ws ").getBytes(StandardCharsets.UTF_8));
            assertThat(in.lines().anyMatch(line -> line.contains("INFO {"))).isTrue();
            out.write(WebSocketClient.frame(
                    WebSocketClient.FINAL | WebSocketClient.BINARY, connect.getBytes(StandardCharsets.UTF_8)));

            assertThat(in.readLine()).contains(answer);
        }
    }

    private String statusOverTls(@Nullable String certificate, String host) throws IOException {
        try (TlsClient client = TlsClient.dial(uri().getPort())) {
            return client.startTls(TlsFiles.client(certificate))
                    .send("GET / HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
                    .readLine();
        } catch (SocketException | SSLException rejected) {
            return "";
        }
    }

    @Test
    void shouldRejectWeakerCertificateChecks() {
        String verifying = tls("verify: true");

        assertRejected(conf("no_tls: true", verifying), "client port rejects: set verify ");
        assertRejected(conf(verifying, tls("verify_and_map: true")), "set verify_and_map ");
        assertRejected(
                conf(verifying, tls("verify: true, pinned_certs: ['" + "0".repeat(64) + "']")), "set pinned_certs ");
        assertRejected(conf(tls(""), WEBSOCKET.formatted(verifying)), "websocket port rejects");
        assertRejected(
                conf("", verifying, WEBSOCKET.formatted(verifying.replace("ca.pem", "other-ca.pem"))),
                "trust different certificates");
    }

    @Test
    void shouldRejectInvalidOptions() {
        assertRejected(conf("oidc { issuer: 'https://id.example' }"), "client_id");
        assertRejected(conf("oidc { issuer: 'http://id.example', client_id: a }"), "use https");
        assertRejected(conf("oidc { issuer: 'https://a;script-src', client_id: a }"), "not a valid URL");
        assertRejected(conf("allowed_origins: '*'"), "not a valid URL");
        assertRejected("console {}", "ConsolePort: old=-1, new=8280");
    }

    private void assertRejected(String conf, String reason) {
        assertThatThrownBy(() -> server.reload(conf)).hasMessageContaining(reason);
    }

    @Test
    void shouldReloadTheProvider() {
        server.reload(conf(
                "oidc { issuer: 'https://id.example/realm', client_id: web, origins: 'https://token.example:8' }"));

        assertThat(get("/config.json"))
                .contains("connect-src 'self' https://id.example https://token.example:8;")
                .contains(
                        "\"issuer\":\"https://id.example/realm\"",
                        "\"clientId\":\"web\"",
                        "\"scope\":\"openid profile\"");
    }

    @Test
    void shouldSayHowToGetAMissingPage() {
        assertThatThrownBy(() -> new ConsoleFiles(ClassLoader.getPlatformClassLoader()))
                .hasMessageContainingAll("dev.natsbroker:nats-console", "Node.js");
    }
}
