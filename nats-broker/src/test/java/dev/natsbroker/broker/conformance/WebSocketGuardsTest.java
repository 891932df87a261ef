package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a WebSocket client meets before it has logged in. */
class WebSocketGuardsTest {
    private static TestServer start(String options) {
        return TestServer.start(
                "accounts { A { users: [{user: a, password: p}] }, W { users: [{user: w, password: p}] } }",
                "no_auth_user: a",
                "websocket { listen: \"127.0.0.1:-1\", no_tls: true, " + options + " }");
    }

    private static String status(TestServer server, String origin) {
        try (WebSocketClient client = WebSocketClient.request(server.webSocketPort(), "Origin: " + origin)) {
            return client.answer().get(0).split(" ", -1)[1];
        }
    }

    @Test
    void shouldCompareTheSchemeOfTheSameOrigin() {
        try (TestServer server = start("same_origin: true")) {
            assertThat(status(server, "https://127.0.0.1:" + server.webSocketPort()))
                    .isEqualTo("403");
        }
    }

    @Test
    void shouldAllowOneHostWithSeveralSchemes() {
        try (TestServer server = start("allowed_origins: [\"http://a.example\", \"https://a.example\"]")) {
            assertThat(status(server, "http://a.example")).isEqualTo("101");
            assertThat(status(server, "https://a.example")).isEqualTo("101");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.example", "ftp://a.example", "http://"})
    void shouldNotStartWithAnOriginThatNoBrowserSends(String origin) {
        assertThatThrownBy(() -> start("allowed_origins: \"" + origin + '"').close())
                .hasMessageContaining("allowed origin");
    }

    @Test
    void shouldTakeThePortsOwnUserForAClientThatSendsNoConnect() {
        try (TestServer server = start("no_auth_user: w");
                TraceClient listener = new TraceClient(server, "w", "x");
                WebSocketClient client = WebSocketClient.open(server.webSocketPort())) {
            client.send("PUB x 0\r\n\r\nPING\r\n").expect("+OK\r\nPONG\r\n");

            assertThat(listener.received()).containsExactly("MSG x 0 0", "");
        }
    }

    @Test
    void shouldCloseAfterAFrameWithANegativeLength() {
        try (TestServer server = start("compression: true");
                WebSocketClient client = WebSocketClient.open(server.webSocketPort())) {
            client.trySend(new byte[] {(byte) 0x82, (byte) 0xff, (byte) 0x80, 0, 0, 0, 0, 0, 0, 1, 1, 2, 3, 4, 5});

            client.drainUntilClosed();
            assertThat(status(server, "http://a.example")).isEqualTo("101");
        }
    }
}
