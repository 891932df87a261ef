package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.runtime.Await;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The name of a leaf node's cluster becomes a field of lines on routes, so it must be one field. A nats-server looks for spaces only. */
class LeafOriginsTest {
    @AutoClose
    private final ScriptedHub hub = new ScriptedHub();

    @AutoClose
    private final TestServer server = TestServer.start(
            "cluster { name: C1, listen: \"127.0.0.1:-1\" }",
            "leafnodes { listen: \"127.0.0.1:-1\", " + hub.remote("hub: true") + " }");

    @BeforeEach
    void skipReference() {
        assumeFalse(TestServer.isReference());
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', delimiter = '|', textBlock = """
            "name":"L","cluster":"a\\tSYS"         | cluster name cannot contain spaces
            "name":"L","cluster":"a\\r\\nPING"     | cluster name cannot contain spaces
            "name":"a SYS"                         | cluster name cannot contain spaces
            "name":"L","cluster":"a\\u0000"        | cluster name cannot contain control characters
            "version":"2.15.1"                     | leafnode has neither a cluster name nor a server name
            "name":"C1"                            | remote leafnode has same cluster name
            """)
    void shouldRejectALeafNode(String fields, String error) {
        try (LeafPeer leaf = LeafPeer.open(server)) {
            leaf.send("CONNECT {" + fields + "}\r\nPING\r\n");

            assertThat(leaf.readUntilClosed()).isEqualTo("-ERR '" + error + "'\r\n");
        }
    }

    @Test
    void shouldRejectANameThatWouldFillTheLinesOfRoutes() {
        try (LeafPeer leaf = LeafPeer.open(server).sendConnect("L", ",\"cluster\":\"" + "x".repeat(257) + "\"")) {
            assertThat(leaf.readUntilClosed())
                    .isEqualTo("-ERR 'cluster name cannot be longer than 256 characters'\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"cluster\":\"a\\tSYS\"",
                "\"cluster\":\"a\\nb\"",
                "\"server_name\":\"a b\"",
                "\"server_name\":\"\""
            })
    void shouldRejectAServerThatItHasConnectedTo(String field) {
        try (LeafPeer other = hub.greet("")) {
            other.send(hub.admission("," + field));

            assertThat(other.readUntilClosed()).startsWith("-ERR '").doesNotContain("LS+");
        }
    }

    @Test
    void shouldNotLetALeafNodeSignInUnderASecondName() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", "")) {
            leaf.sendConnect("M", "");

            assertThat(leaf.readUntilClosed()).doesNotContain("INFO");
        }
    }

    @Test
    void shouldTellRoutesTheNameOfAServerWithoutACluster() {
        try (RoutePeer route = RoutePeer.join(server, "B", ",\"lnoc\":true,\"lnocu\":true");
                LeafPeer leaf = LeafPeer.join(server, "L", ",\"cluster\":\"\"")) {
            route.send("RS+ $G foo\r\n").sync();

            leaf.send("LMSG foo 0\r\n\r\n").sync();

            Await.until("the message", () -> route.linesUntilPong().contains("LMSG L $G foo 0 0"));
        }
    }
}
