package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Headers that a WebSocket upgrade has more than once, as with nats-server 2.15.1. */
class RepeatedUpgradeHeadersTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Upgrade: h2c|Upgrade: websocket|101",
                "A: b|Upgrade: h2c, WebSocket|101",
                "Connection: keep-alive|Upgrade: websocket|101",
                "Sec-WebSocket-Version: 8|Upgrade: websocket|101",
                "Host: other|Upgrade: websocket|400",
                "Origin: http://good~Origin: http://bad|Upgrade: websocket|101",
                "Origin: http://bad~Origin: http://good|Upgrade: websocket|403",
                "Sec-WebSocket-Origin: http://bad|Upgrade: websocket|403"
            })
    void shouldAnswer(String before, String upgrade, int status) {
        try (TestServer server = TestServer.start(
                "websocket { listen: \"127.0.0.1:-1\", no_tls: true, allowed_origins: [\"http://good\"] }")) {
            String request = WebSocketClient.upgrade(server.webSocketPort())
                    .replace("Upgrade: websocket", before.replace("~", "\r\n") + "\r\n" + upgrade);

            try (WebSocketClient client = WebSocketClient.send(server.webSocketPort(), request)) {
                assertThat(client.answer().get(0)).startsWith("HTTP/1.1 " + status);
            }
        }
    }
}
