package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** WebSocket clients of a cluster learn the WebSocket ports of its servers, and no others. */
class WebSocketConnectUrlsTest {
    private static final String OTHER = "b.example:8080";
    private static final String URLS = ",\"connect_urls\":[\"b.example:4222\"],\"ws_connect_urls\":[\"" + OTHER + "\"]";

    @AutoClose
    private final TestServer server = TestServer.start(
            "server_name: A",
            "cluster { name: C1, listen: \"127.0.0.1:-1\" }",
            "websocket { listen: \"127.0.0.1:-1\", no_tls: true }");

    private final String own = "127.0.0.1:" + server.webSocketPort();

    private static List<String> urls(JsonNode info, String field) {
        return info.path(field).valueStream().map(JsonNode::asString).toList();
    }

    @Test
    void shouldTellClientsOfServersThatJoinAndLeave() {
        try (WebSocketClient early = WebSocketClient.connect(server.webSocketPort(), "\"protocol\":1")) {
            early.expectSilenceUntilPong(); // a client gets updates only after the first PONG
            try (RoutePeer peer = RoutePeer.join(server, "B", URLS)) {
                assertThat(urls(peer.info(), "ws_connect_urls")).containsExactly(own);
                assertThat(urls(early.readInfo(), "connect_urls")).containsExactly(own, OTHER);
                try (WebSocketClient late = WebSocketClient.dial(server.webSocketPort())) {
                    assertThat(urls(late.readInfo(), "connect_urls")).containsExactly(own, OTHER);
                }
            }
            assertThat(urls(early.readInfo(), "connect_urls")).doesNotContain(OTHER);
        }
    }
}
