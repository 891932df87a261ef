package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A WebSocket port with TLS, as clients of nats-server 2.15.1 see it. */
class WebSocketTlsTest {
    @AutoClose
    private final TestServer server =
            TestServer.start("websocket { listen: '127.0.0.1:-1', tls { cert_file: '%s', key_file: '%s' } }"
                    .formatted(TlsFiles.path("server-rsa.pem"), TlsFiles.path("server-rsa-key.pem")));

    private final int port = server.webSocketPort();

    @Test
    void shouldAnswerPlainHttpWithAnError() {
        try (RawClient client = RawClient.dial(port).send(WebSocketClient.upgrade(port))) {
            assertThat(client.readLine()).isEqualTo("HTTP/1.0 400 Bad Request");
        }
    }

    @Test
    void shouldCallTlsRequiredAndAvailable() throws IOException {
        try (RawClient client =
                RawClient.of(TlsFiles.client(null).getSocketFactory().createSocket("127.0.0.1", port))) {
            client.send(WebSocketClient.upgrade(port)).readUntil("");

            assertThat(client.readLine()).contains("\"tls_required\":true", "\"tls_available\":true");
        }
    }
}
