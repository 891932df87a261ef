package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.WebSocketClient.BINARY;
import static dev.natsbroker.broker.conformance.WebSocketClient.CLOSE;
import static dev.natsbroker.broker.conformance.WebSocketClient.CONTINUATION;
import static dev.natsbroker.broker.conformance.WebSocketClient.FINAL;
import static dev.natsbroker.broker.conformance.WebSocketClient.PING;
import static dev.natsbroker.broker.conformance.WebSocketClient.PONG;
import static dev.natsbroker.broker.conformance.WebSocketClient.TEXT;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** NATS in the frames of a WebSocket. */
class WebSocketTest {
    private static final String CONF = "websocket { listen: \"127.0.0.1:-1\", no_tls: true }";

    @AutoClose
    private static final TestServer server = TestServer.start(CONF);

    private static int port() {
        return server.webSocketPort();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void shouldGreetWithInfoOfItsOwnPort() {
        try (WebSocketClient client = WebSocketClient.dial(port())) {
            JsonNode info = client.readInfo();

            assertThat(info.path("host").asString()).isEqualTo("127.0.0.1");
            assertThat(info.path("port").asInt()).isEqualTo(port());
            assertThat(info.path("client_ip").asString()).isEqualTo("127.0.0.1");
            assertThat(info.has("tls_required")).isFalse();
        }
    }

    @Test
    void shouldAnswerTheRequestAsTheProtocolSays() {
        try (WebSocketClient client = WebSocketClient.dial(port())) {
            assertThat(client.answer())
                    .anySatisfy(line -> assertThat(line)
                            .isEqualToIgnoringCase("Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo="));
        }
    }

    @Test
    void shouldSayThatTheServerGoesAway() {
        TestServer leaving = TestServer.start(CONF);
        try (WebSocketClient client = WebSocketClient.connect(leaving.webSocketPort())) {
            try (leaving) {
                client.expectSilenceUntilPong();
            }

            client.expectClosed(1001, "Server Shutdown");
        }
    }

    @Test
    void shouldExchangeMessagesWithOtherClients() {
        try (WebSocketClient browser = WebSocketClient.connect(port());
                RawClient other = server.connect()) {
            browser.send("SUB a 1\r\n").expectSilenceUntilPong();
            other.send("SUB b 1\r\n").expectSilenceUntilPong();

            other.send("PUB a 2\r\nhi\r\n");
            browser.expect("MSG a 1 2\r\nhi\r\n");
            browser.send("PUB b 3\r\nyou\r\n");
            other.expect("MSG b 1 3\r\nyou\r\n");
        }
    }

    @Test
    void shouldSendABatchInOneFrame() {
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.send("SUB a 1\r\nPUB a 1\r\nx\r\nPUB a 1\r\ny\r\nPING\r\n");

            assertThat(client.next().text()).isEqualTo("MSG a 1 1\r\nx\r\nMSG a 1 1\r\ny\r\nPONG\r\n");
        }
    }

    @Test
    void shouldIgnoreWhereFramesBegin() {
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.send("SUB a").send(" 1\r\nPU").send("").send("B a 5\r\nhe");
            client.send("llo\r").send("\nPING\r\n").expect("MSG a 1 5\r\nhello\r\nPONG\r\n");
        }
    }

    @Test
    void shouldTakeMessagesOfSeveralFramesWithAPingBetween() {
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.send(BINARY, bytes("PI")).send(CONTINUATION, bytes("N"));
            client.send(FINAL | PING, bytes("?")).send(FINAL | CONTINUATION, bytes("G\r\n"));

            String first = client.next().text();
            String second = client.next().text();
            assertThat(first + second).isIn("?PONG\r\n", "PONG\r\n?");
        }
    }

    @Test
    void shouldTakeText() {
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.send(FINAL | TEXT, bytes("PING\r\n")).expect("PONG\r\n");
        }
    }

    @Test
    void shouldDeliverLargeMessages() {
        String payload = "0123456789".repeat(100_000);
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.send("SUB a 1\r\n").send("PUB a 1000000\r\n" + payload + "\r\n");

            client.expect("MSG a 1 1000000\r\n" + payload + "\r\n");
        }
    }

    @Test
    void shouldAnswerPing() {
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.send(FINAL | PING, bytes("are you there?"));

            WebSocketClient.Frame answer = client.next();
            assertThat(answer.first()).isEqualTo(FINAL | PONG);
            assertThat(answer.text()).isEqualTo("are you there?");
        }
    }

    @Test
    void shouldSayFarewellInTheClientsWords() {
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.send(FINAL | CLOSE, new byte[] {3, (byte) 0xe8, 'b', 'y', 'e'});

            client.expectClosed(1000, "bye");
        }
    }

    @Test
    void shouldTakeFramesWithoutAMaskIfThatWasAgreed() {
        try (WebSocketClient client = WebSocketClient.open(port(), "Nats-No-Masking: true")) {
            assertThat(client.answer())
                    .anySatisfy(line -> assertThat(line).isEqualToIgnoringCase("Nats-No-Masking: true"));

            client.sendUnmasked(FINAL | BINARY, bytes("CONNECT {\"verbose\":false}\r\nPING\r\n"))
                    .expect("PONG\r\n");
        }
    }

    /** The first byte of the frame, then its payload. */
    @ParameterizedTest
    @CsvSource({
        "0x92, PING", // RSV3
        "0xa2, PING", // RSV2
        "0xc2, PING", // RSV1 without an extension
        "0x83, PING", // unknown operations
        "0x8b, PING",
        "0x09, PING", // a control frame in parts
        "0x80, PING", // the rest of a message without its beginning
        "0x88, x" // half a status
    })
    void shouldCloseTheConnectionAfterAWrongFrame(String first, String payload) {
        try (WebSocketClient client = WebSocketClient.connect(port());
                WebSocketClient other = WebSocketClient.connect(port())) {
            client.expectSilenceUntilPong();

            client.send(Integer.decode(first), bytes(payload)).expectRejected();
            other.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldCloseTheConnectionAfterAFrameWithoutAMask() {
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.expectSilenceUntilPong().sendUnmasked(FINAL | BINARY, bytes("PING\r\n"));

            client.expectRejected();
        }
    }

    @Test
    void shouldCloseTheConnectionAfterALongControlFrame() {
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.expectSilenceUntilPong().send(FINAL | PING, new byte[126]);

            client.expectRejected();
        }
    }

    @Test
    void shouldSayWhyAConnectionEnds() {
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.send("PUB a 9999999\r\n").expect("-ERR 'Maximum Payload Violation'\r\n");
            client.expectClosed(1009, "Maximum Message Payload Exceeded");
        }
        try (WebSocketClient client = WebSocketClient.connect(port(), "\"protocol\":7")) {
            client.expect("-ERR 'invalid client protocol'\r\n");
            client.expectClosed(1002, "Bad Client Protocol Version");
        }
        try (WebSocketClient client = WebSocketClient.connect(port())) {
            client.send("SUB " + "a".repeat(5000) + " 1\r\n").expect("-ERR 'maximum control line exceeded'\r\n");
            client.expectClosed(1008, "Maximum Control Line Exceeded");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "POST / |Host: a|Upgrade: websocket|Connection: Upgrade|Sec-WebSocket-Version: 13|405 Method Not Allowed",
                "GET / |X: y|Upgrade: websocket|Connection: Upgrade|Sec-WebSocket-Version: 13|400 Bad Request",
                "GET / |Host: a|Upgrade: h2c|Connection: Upgrade|Sec-WebSocket-Version: 13|400 Bad Request",
                "GET / |Host: a|Upgrade: websocket|Connection: close|Sec-WebSocket-Version: 13|400 Bad Request",
                "GET / |Host: a|Upgrade: websocket|Connection: Upgrade|Sec-WebSocket-Version: 12|400 Bad Request",
                "GET /mqtt |Host: a|Upgrade: websocket|Connection: Upgrade|Sec-WebSocket-Version: 13|404 Not Found",
            })
    void shouldTurnAwayOtherRequests(
            String line, String host, String upgrade, String connection, String version, String status) {
        String request = String.join(
                "\r\n",
                line + " HTTP/1.1",
                host,
                upgrade,
                connection,
                version,
                "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                "",
                "");
        try (WebSocketClient client = WebSocketClient.send(port(), request)) {
            assertThat(client.answer().get(0)).startsWith("HTTP/1.1 " + status);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "abc", "dGhlIHNhbXBsZSBub25jZQ", "dGhlIHNhbXBsZSBub25jZTE="})
    void shouldTurnAwayRequestsWithoutAKey(String key) {
        String request = "GET / HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: " + key + "\r\n\r\n";
        try (WebSocketClient client = WebSocketClient.send(port(), request)) {
            assertThat(client.answer().get(0)).startsWith("HTTP/1.1 400 Bad Request");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SSH-2.0-x\r\n\r\n", "CONNECT {}\r\n\r\n"})
    void shouldTurnAwayOtherProtocols(String request) {
        try (WebSocketClient client = WebSocketClient.send(port(), request)) {
            assertThat(client.answer().get(0)).startsWith("HTTP/1.1 400 Bad Request");
        }
    }

    @Test
    void shouldTurnAwayEndlessHeaders() {
        String request = "GET / HTTP/1.1\r\nHost: a\r\nX: " + "x".repeat(2_000_000);
        try (RawClient client = RawClient.dial(port())) {
            client.trySend(bytes(request));

            assertThat(client.readUntilClosed())
                    .matches(answer -> answer.isEmpty() || answer.startsWith("HTTP/1.1 431"));
        }
    }

    /** The first byte of the malformed frame. */
    @ParameterizedTest
    @ValueSource(ints = {0x92, 0xc2, 0x83, 0x09, 0x80})
    void shouldPublishWhatCameBeforeAMalformedFrameInOneWrite(int first) {
        try (RawClient subscriber = server.connect();
                WebSocketClient client = WebSocketClient.connect(port())) {
            subscriber.send("SUB last 1\r\n").expectSilenceUntilPong();
            client.expectSilenceUntilPong();

            client.sendBeforeMalformed(bytes("PUB last 1\r\na\r\n"), first);

            subscriber.expect("MSG last 1 1\r\na\r\n");
            client.expectRejected();
        }
    }

    @Test
    void shouldPublishWhatALeafNodeSentBeforeAMalformedFrame() {
        try (TestServer hub = TestServer.start(CONF, "leafnodes { listen: \"127.0.0.1:-1\" }");
                RawClient subscriber = hub.connect();
                WebSocketClient leaf = WebSocketClient.send(
                        hub.webSocketPort(),
                        WebSocketClient.upgrade(hub.webSocketPort()).replace("GET /", "GET /leafnode"))) {
            subscriber.send("SUB last 1\r\n").expectSilenceUntilPong();
            leaf.send("CONNECT {\"name\":\"leaf\",\"server_id\":\"leaf\"}\r\nLMSG last 1\r\na\r\n");
            subscriber.expect("MSG last 1 1\r\na\r\n");

            leaf.sendBeforeMalformed(bytes("LMSG last 1\r\nb\r\n"), 0x83);

            subscriber.expect("MSG last 1 1\r\nb\r\n");
        }
    }
}
