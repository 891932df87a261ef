package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.WebSocketClient.BINARY;
import static dev.natsbroker.broker.conformance.WebSocketClient.COMPRESSED;
import static dev.natsbroker.broker.conformance.WebSocketClient.FINAL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the {@code websocket} block can say. */
class WebSocketOptionsTest {
    private static TestServer start(String... lines) {
        return TestServer.start(
                "max_payload: 10000",
                "websocket { listen: \"127.0.0.1:-1\", no_tls: true",
                String.join("\n", lines),
                "}");
    }

    @Nested
    class CompressionOption {
        private static final String OFFER = "Sec-WebSocket-Extensions: permessage-deflate; client_max_window_bits";

        @Test
        void shouldAgreeOnCompression() {
            try (TestServer server = start("compression: true");
                    WebSocketClient client = WebSocketClient.dial(server.webSocketPort(), OFFER)) {
                assertThat(client.answer())
                        .anySatisfy(line -> assertThat(line)
                                .isEqualToIgnoringCase("Sec-WebSocket-Extensions: permessage-deflate;"
                                        + " server_no_context_takeover; client_no_context_takeover"));
                WebSocketClient.Frame info = client.next();
                assertThat(info.isCompressed()).isTrue();
                assertThat(inflate(info.payload())).startsWith("INFO {");
            }
        }

        @Test
        void shouldNotCompressUnlessBothWantIt() {
            try (TestServer server = start();
                    WebSocketClient client = WebSocketClient.dial(server.webSocketPort(), OFFER)) {
                assertThat(client.answer()).noneMatch(line -> line.contains("permessage-deflate"));
                client.readInfo();
            }
            try (TestServer server = start("compression: true");
                    WebSocketClient client = WebSocketClient.dial(server.webSocketPort())) {
                assertThat(client.answer()).noneMatch(line -> line.contains("permessage-deflate"));
                client.readInfo();
            }
        }

        @Test
        void shouldExchangeCompressedMessages() {
            String payload = "0123456789".repeat(500);
            try (TestServer server = start("compression: true");
                    WebSocketClient client = WebSocketClient.dial(server.webSocketPort(), OFFER)) {
                client.next();
                client.send(FINAL | BINARY | COMPRESSED, deflate("CONNECT {\"verbose\":false}\r\nSUB a 1\r\nPING\r\n"));
                client.expect("PONG\r\n"); // small messages stay as they are

                client.send(FINAL | BINARY | COMPRESSED, deflate("PUB a 5000\r\n" + payload + "\r\n"));
                WebSocketClient.Frame message = client.next();
                assertThat(message.isCompressed()).isTrue();
                assertThat(message.payload()).hasSizeLessThan(200);
                assertThat(inflate(message.payload())).isEqualTo("MSG a 1 5000\r\n" + payload + "\r\n");
            }
        }

        @Test
        void shouldNotInflateMoreThanAMessageMayHave() {
            try (TestServer server = start("compression: true");
                    WebSocketClient client = WebSocketClient.dial(server.webSocketPort(), OFFER);
                    RawClient other = server.connect()) {
                client.next();

                client.send(FINAL | BINARY | COMPRESSED, deflate("PING\r\n".repeat(10_000_000)));

                client.expectRejected();
                other.expectSilenceUntilPong();
            }
        }

        @Test
        void shouldCloseTheConnectionAfterAMessageThatIsNotCompressed() {
            try (TestServer server = start("compression: true");
                    WebSocketClient client = WebSocketClient.dial(server.webSocketPort(), OFFER)) {
                client.next();

                client.send(FINAL | BINARY | COMPRESSED, "PING\r\n".getBytes(StandardCharsets.US_ASCII));

                client.expectRejected();
            }
        }

        private static byte[] deflate(String text) {
            Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
            deflater.setInput(text.getBytes(StandardCharsets.UTF_8));
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            byte[] buffer = new byte[64 << 10];
            for (int n = buffer.length; n == buffer.length; ) {
                n = deflater.deflate(buffer, 0, buffer.length, Deflater.SYNC_FLUSH);
                out.write(buffer, 0, n);
            }
            deflater.end();
            return Arrays.copyOf(out.toByteArray(), out.size() - 4); // without the end that both know
        }

        private static String inflate(byte[] payload) {
            Inflater inflater = new Inflater(true);
            byte[] all = Arrays.copyOf(payload, payload.length + 4);
            all[all.length - 2] = (byte) 0xff;
            all[all.length - 1] = (byte) 0xff;
            inflater.setInput(all);
            byte[] text = new byte[64 << 10];
            try {
                return new String(text, 0, inflater.inflate(text), StandardCharsets.UTF_8);
            } catch (DataFormatException e) {
                throw new AssertionError(e);
            } finally {
                inflater.end();
            }
        }
    }

    @Nested
    class Origins {
        @ParameterizedTest
        @CsvSource({
            "http://a.b, true",
            "http://A.B:80, true",
            "https://c.d:444, true",
            "https://c.d, false",
            "https://a.b:80, false",
            "http://x, false",
            "null, false",
            ", true",
        })
        void shouldLetInPagesOfTheList(String origin, boolean allowed) {
            try (TestServer server = start("allowed_origins: [\"http://a.b\", \"https://c.d:444\"]")) {
                assertAnswer(server, origin, allowed);
            }
        }

        @Test
        void shouldLetInPagesOfTheSameHost() {
            try (TestServer server = start("same_origin: true")) {
                assertAnswer(server, "http://127.0.0.1:" + server.webSocketPort(), true);
                assertAnswer(server, "http://127.0.0.1", false);
                assertAnswer(server, "http://evil.example:" + server.webSocketPort(), false);
            }
        }

        private static void assertAnswer(TestServer server, String origin, boolean allowed) {
            String header = "Origin: " + (origin == null ? "" : origin);
            try (WebSocketClient client = WebSocketClient.request(server.webSocketPort(), header)) {
                assertThat(client.answer().get(0)).startsWith(allowed ? "HTTP/1.1 101 " : "HTTP/1.1 403 ");
            }
        }
    }

    @Nested
    class WhoMayConnect {
        @ParameterizedTest
        @CsvSource(
                delimiter = '|',
                quoteCharacter = '`',
                value = {
                    "u=x; p=y|{}|true",
                    "u=\"x\"; p=y; t=1|{}|true",
                    "u=x; p=y|{\"user\":\"x\"}|true",
                    "u=x; p=z|{\"pass\":\"y\"}|true",
                    "u=x; p=z|{\"user\":\"\",\"pass\":\"y\"}|true",
                    "u=x; p=y|{\"user\":\"z\",\"pass\":\"q\"}|false",
                    "u=x; p=z|{}|false",
                    "a=b|{}|false",
                })
        void shouldTakeFromCookiesWhatConnectLeavesOut(String cookies, String connect, boolean accepted) {
            try (TestServer server = start(
                            "user_cookie: u, pass_cookie: p, token_cookie: t, authorization { user: x, password: y }");
                    WebSocketClient client = WebSocketClient.open(server.webSocketPort(), "Cookie: " + cookies)) {
                client.send("CONNECT " + connect + "\r\nPING\r\n");

                if (accepted) {
                    client.expect("+OK\r\nPONG\r\n");
                } else {
                    client.expect("-ERR 'Authorization Violation'\r\n").expectClosed(1008, "Authentication Failure");
                }
            }
        }

        @ParameterizedTest
        @CsvSource({"u=x, p=y, true", "u=x; p=z, p=y, true", "u=x; p=y, p=z, false", "a=b, u=x; p=z; p=y, true"})
        void shouldReadAllCookieHeadersAndTakeTheLastOfAName(String first, String second, boolean accepted) {
            try (TestServer server = start("user_cookie: u, pass_cookie: p, authorization { user: x, password: y }");
                    WebSocketClient client =
                            WebSocketClient.open(server.webSocketPort(), "Cookie: " + first, "Cookie: " + second)) {
                client.sendConnect().send("PING\r\n");

                client.expect(accepted ? "PONG\r\n" : "-ERR 'Authorization Violation'\r\n");
            }
        }

        @Test
        void shouldTakeTheTokenOfABearerFromACookie() {
            NKey operator = Tokens.key(NKey.Type.OPERATOR);
            NKey account = Tokens.key(NKey.Type.ACCOUNT);
            NKey system = Tokens.key(NKey.Type.ACCOUNT);
            String bearer = Tokens.user(account, Tokens.key(NKey.Type.USER), "", "'bearer_token':true");
            try (TestServer server = TestServer.start(
                    "operator: " + Tokens.operator(operator, ""),
                    "system_account: " + system.publicKey(),
                    "resolver: MEMORY",
                    "resolver_preload {",
                    system.publicKey() + ": " + Tokens.account(operator, system, "", ""),
                    account.publicKey() + ": " + Tokens.account(operator, account, "", ""),
                    "}",
                    "websocket { listen: \"127.0.0.1:-1\", no_tls: true, jwt_cookie: j }")) {
                try (WebSocketClient client = WebSocketClient.open(server.webSocketPort(), "Cookie: j=" + bearer)) {
                    client.sendConnect().expectSilenceUntilPong();
                }
                try (WebSocketClient client = WebSocketClient.open(server.webSocketPort())) {
                    client.sendConnect().expect("-ERR 'Authorization Violation'\r\n");
                }
            }
        }

        @Test
        void shouldAskWebSocketClientsOnlyForTheirOwnCredentials() {
            try (TestServer server = start("authorization { user: x, password: y }");
                    RawClient other = server.connect();
                    WebSocketClient client = WebSocketClient.dial(server.webSocketPort())) {
                other.expectSilenceUntilPong();

                assertThat(client.readInfo().path("auth_required").asBoolean()).isTrue();
                client.send("PING\r\n").expect("-ERR 'Authorization Violation'\r\n");
            }
        }

        @Test
        void shouldHaveAUserOfTheirOwnWithoutCredentials() {
            try (TestServer server = TestServer.start(
                            "accounts { A { users: [ { user: a, password: a } ] }, W { users: [ { user: w, password: w } ] } }",
                            "no_auth_user: a",
                            "websocket { listen: \"127.0.0.1:-1\", no_tls: true, no_auth_user: w }");
                    WebSocketClient client = WebSocketClient.open(server.webSocketPort())) {
                client.sendConnect("\"protocol\":1").send("PING\r\n").expect("PONG\r\n");

                client.expect("INFO ");
                assertThat(client.restOfFrame()).contains("\"remote_account\":\"W\"");
            }
        }

        @Test
        void shouldKnowUsersForWebSocketOnly() {
            try (TestServer server = TestServer.start(
                    "authorization { users: [ { user: s, password: s, allowed_connection_types: STANDARD },",
                    "  { user: w, password: w, allowed_connection_types: WEBSOCKET } ] }",
                    "websocket { listen: \"127.0.0.1:-1\", no_tls: true }")) {
                try (WebSocketClient client =
                        WebSocketClient.connect(server.webSocketPort(), "\"user\":\"w\"", "\"pass\":\"w\"")) {
                    client.expectSilenceUntilPong();
                }
                try (WebSocketClient client =
                        WebSocketClient.connect(server.webSocketPort(), "\"user\":\"s\"", "\"pass\":\"s\"")) {
                    client.expect("-ERR 'Authorization Violation'\r\n");
                }
                try (RawClient client = server.connect("\"user\":\"w\"", "\"pass\":\"w\"")) {
                    client.expect("-ERR 'Authorization Violation'\r\n");
                }
            }
        }

        @Test
        void shouldGiveThemTheirOwnTimeToAuthenticate() {
            try (TestServer server = start("authorization { user: x, password: y, timeout: 1 }");
                    WebSocketClient client = WebSocketClient.open(server.webSocketPort())) {
                server.advance(Duration.ofSeconds(1));

                client.expect("-ERR 'Authentication Timeout'\r\n").expectClosed(1008, "Authentication Timeout");
            }
        }
    }

    @Test
    void shouldSendItsHeaders() {
        try (TestServer server = start("headers { X-Served-By: \"me\", \"X-Other\": \"a, b\" }");
                WebSocketClient client = WebSocketClient.dial(server.webSocketPort())) {
            assertThat(client.answer()).contains("X-Served-By: me", "X-Other: a, b");
        }
    }

    @Test
    void shouldSendSmallFramesToBrowsers() {
        try (TestServer server = start();
                WebSocketClient client =
                        WebSocketClient.open(server.webSocketPort(), "User-Agent: Mozilla/5.0 (X11) Firefox/140.0")) {
            client.sendConnect().send("SUB a 1\r\n").send("PUB a 9000\r\n" + "x".repeat(9_000) + "\r\n");

            int received = 0;
            while (received < "MSG a 1 9000\r\n".length() + 9_002) {
                byte[] payload = client.next().payload();
                assertThat(payload).hasSizeLessThanOrEqualTo(4_096);
                received += payload.length;
            }
            client.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldEndConnectionsWithoutARequestInTime() {
        try (TestServer server = start("handshake_timeout: \"1s\"");
                RawClient silent = RawClient.dial(server.webSocketPort());
                RawClient slow = RawClient.dial(server.webSocketPort()).send("GET / HTTP/1.1\r\nHost: a\r\n");
                WebSocketClient client = WebSocketClient.connect(server.webSocketPort())) {
            client.expectSilenceUntilPong(); // later than the others: these are known to the server now
            server.advance(Duration.ofSeconds(1));

            assertThat(silent.readUntilClosed()).matches(answer -> answer.isEmpty() || answer.contains("400"));
            assertThat(slow.readUntilClosed()).matches(answer -> answer.isEmpty() || answer.contains("400"));
            client.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldPingAtItsOwnInterval() {
        try (TestServer server = start("ping_interval: \"1s\"");
                WebSocketClient client = WebSocketClient.connect(server.webSocketPort())) {
            client.expectSilenceUntilPong();
            server.advance(Duration.ofMillis(1_200));
            client.expect("PING\r\n").expectSilenceUntilPong(); // the next one is due from now on

            server.advance(Duration.ofSeconds(1));
            client.expect("PING\r\n");
        }
    }

    @Test
    void shouldTellServicesHowTheClientIsConnected() {
        try (TestServer server = TestServer.start(
                        "accounts {",
                        "  A { users: [ { user: a, password: a } ], exports: [ { service: s } ] }",
                        "  B { users: [ { user: b, password: b } ],",
                        "    imports: [ { service: { account: A, subject: s }, share: true } ] }",
                        "}",
                        "websocket { listen: \"127.0.0.1:-1\", no_tls: true }");
                RawClient service = server.connect("\"user\":\"a\"", "\"pass\":\"a\"", "\"headers\":true");
                WebSocketClient client =
                        WebSocketClient.connect(server.webSocketPort(), "\"user\":\"b\"", "\"pass\":\"b\"")) {
            service.send("SUB s 1\r\n").expectSilenceUntilPong();

            client.send("PUB s r 2\r\nhi\r\n");

            assertThat(service.readLine()).startsWith("HMSG s 1 ");
            assertThat(service.readLine()).isEqualTo("NATS/1.0");
            assertThat(service.readLine()).endsWith(",\"kind\":\"Client\",\"client_type\":\"websocket\"}");
        }
    }

    @Test
    void shouldTellAboutItsEnd() {
        try (TestServer server = start();
                WebSocketClient client = WebSocketClient.connect(server.webSocketPort(), "\"protocol\":1")) {
            client.send("PING\r\n").expect("PONG\r\n").expect("INFO ").restOfFrame();

            server.enterLameDuckMode();

            assertThat(client.readInfo().path("ldm").asBoolean()).isTrue();
        }
    }
}
