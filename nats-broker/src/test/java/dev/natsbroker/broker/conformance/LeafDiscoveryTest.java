package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A leaf node learns from its hub where the other servers of that cluster are. */
class LeafDiscoveryTest {
    @AutoClose
    private final ScriptedHub first = new ScriptedHub();

    @AutoClose
    private final ScriptedHub second = new ScriptedHub();

    private TestServer startLeafNode(String fields) {
        return TestServer.start("leafnodes { " + first.remote(fields) + " }");
    }

    private String bothAnd(String address) {
        return ",\"leafnode_urls\":[\"%s\",\"%s\",\"%s\"]".formatted(first.address(), address, second.address());
    }

    @Test
    void shouldTellOfTheOtherServers() {
        try (TestServer server = TestServer.start(
                        "cluster { name: C1, listen: \"127.0.0.1:-1\" }",
                        "leafnodes { listen: \"127.0.0.1:-1\" }",
                        "websocket { listen: \"127.0.0.1:-1\", no_tls: true }");
                LeafPeer leaf = LeafPeer.join(server, "L", "");
                RoutePeer route = RoutePeer.join(
                        server,
                        "B",
                        ",\"leafnode_urls\":[\"b.example:7422\"],\"ws_connect_urls\":[\"b.example:443\"]")) {
            route.sync();

            Await.until(
                    "INFO with both addresses",
                    () -> leaf.linesUntilPong().stream()
                            .anyMatch(line -> line.contains("b.example:7422") && line.contains("b.example:443")));

            try (LeafPeer later = LeafPeer.open(server)) {
                assertThat(later.info().path("ws_connect_urls"))
                        .extracting(JsonNode::asString)
                        .contains("b.example:443");
            }
        }
    }

    @Test
    void shouldPassOverAnAddressThatIsNone() {
        assumeFalse(TestServer.isReference()); // it would look the name up
        try (TestServer server = startLeafNode("")) {
            try (LeafPeer hub = first.admit(bothAnd("nats_1:7422"))) {
                hub.send(first.info(bothAnd("127.0.0.1"))).sync().hangUp();
            }

            server.advance(Duration.ofSeconds(2));

            second.admit("").close();
        }
    }

    @Test
    void shouldLearnNoServerBeforeTheTlsHandshake() {
        assumeFalse(TestServer.isReference());
        try (TestServer server = startLeafNode("tls { timeout: 60 }")) {
            try (RawClient hub = first.accept()) {
                hub.send(first.info(",\"tls_required\":true" + bothAnd(second.address())));
                hub.receive(1); // of the handshake
            }

            Await.until("the next attempt", () -> {
                server.advance(Duration.ofSeconds(2));
                assertThat(second.wasDialed()).isFalse();
                return first.wasDialed();
            });
            assertThat(second.wasDialed()).isFalse();
        }
    }

    @Test
    void shouldKeepToItsUrlsIfItIsToldTo() {
        try (TestServer server = startLeafNode("ignore_discovered_servers: true")) {
            try (LeafPeer hub = first.admit(bothAnd(second.address()))) {
                hub.hangUp();
            }

            server.advance(Duration.ofSeconds(2));

            first.admit("").close();
        }
    }

    @Test
    void shouldLearnNothingFromAPortOfAnotherKind() {
        try (TestServer server = startLeafNode("")) {
            try (RawClient route = first.accept()) {
                route.send("INFO {\"leafnode_urls\":[\"" + second.address() + "\"]}\r\n")
                        .drainUntilClosed();
            }

            server.advance(Duration.ofSeconds(2));

            first.admit("").close();
        }
    }
}
