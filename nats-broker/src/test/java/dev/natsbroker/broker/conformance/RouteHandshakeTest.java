package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** How another server of the cluster connects, and what turns it away. */
class RouteHandshakeTest {
    private static final String CLUSTER_CONF = "server_name: A\ncluster { name: C1, listen: \"127.0.0.1:-1\" }";

    @AutoClose
    private final TestServer server = TestServer.start(CLUSTER_CONF);

    @Test
    void shouldIntroduceItselfFirst() {
        try (RoutePeer peer = RoutePeer.open(server)) {
            JsonNode info = peer.info();

            assertThat(info.path("server_id").asString()).hasSize(56).startsWith("N");
            assertThat(info.path("server_name").asString()).isEqualTo("A");
            assertThat(info.path("cluster").asString()).isEqualTo("C1");
            assertThat(info.path("host").asString()).isEqualTo("127.0.0.1");
            assertThat(info.path("port").asInt()).isEqualTo(server.clusterPort());
            assertThat(info.path("headers").asBoolean()).isTrue();
            assertThat(info.path("connect_urls").get(0).asString()).isEqualTo("127.0.0.1:" + server.port());
            assertThat(info.path("route_pool_size").asInt()).isEqualTo(3);
            assertThat(info.path("lnoc").asBoolean()).isTrue();
            assertThat(info.path("lnocu").asBoolean()).isTrue();
            assertThat(info.has("auth_required")).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', textBlock = """
            PING                                       | Authorization Violation
            RS+ $G foo                                 | Authorization Violation
            CONNECT {"lang":"go","cluster":"C1"}       | attempted to connect to route port
            CONNECT {"gateway":"G1","cluster":"C1"}    | Rejecting connection from gateway "G1" on the Route port
            CONNECT {"name":"N","cluster":"ZZ"}        | Rejecting connection, cluster name "ZZ" does not match "C1"
            """, delimiter = '|')
    void shouldTurnAwayWhoIsNoServerOfTheCluster(String first, String error) {
        try (RoutePeer peer = RoutePeer.open(server)) {
            peer.send(first + "\r\n");

            assertThat(peer.readUntilClosed()).isEqualTo("-ERR '" + error + "'\r\n");
        }
    }

    @Test
    void shouldEndAConnectionToItself() {
        try (RoutePeer peer = RoutePeer.open(server)) {
            String own = peer.info().path("server_id").asString();
            peer.sendConnect("B", "")
                    .send("INFO {\"server_id\":\"" + own + "\",\"server_name\":\"A\",\"cluster\":\"C1\"}\r\n");

            assertThat(peer.readUntilClosed()).isEmpty();
        }
    }

    @Test
    void shouldEndAConnectionOfAServerWithItsOwnName() {
        try (RoutePeer peer = RoutePeer.open(server)) {
            peer.sendConnect("A", "").sendInfo("A", "");

            assertThat(peer.readUntilClosed()).isEmpty();
        }
    }

    @Test
    void shouldEndASecondConnectionOfTheSameServer() {
        try (RoutePeer first = RoutePeer.join(server, "B");
                RoutePeer second = RoutePeer.open(server)) {
            second.sendConnect("B", "").sendInfo("B", "");

            assertThat(second.readUntilClosed()).isEmpty();
            first.expectUntilPong();
        }
    }

    @Test
    void shouldRejectAConnectionBeyondThePool() {
        try (RoutePeer first = RoutePeer.join(server, "B", ",\"route_pool_size\":3");
                RoutePeer other = RoutePeer.open(server)) {
            other.sendConnect("B", "").sendInfo("B", ",\"route_pool_size\":3,\"route_pool_idx\":7");

            assertThat(other.readUntilClosed()).endsWith("-ERR 'Invalid route pool index: 7 - pool size is 3'\r\n");
            first.expectUntilPong();
        }
    }

    @Test
    void shouldSpreadAccountsOverThePool() {
        String pool = ",\"route_pool_size\":3";
        try (RawClient client = server.connect();
                RoutePeer first = RoutePeer.join(server, "B", pool);
                RoutePeer second = RoutePeer.join(server, "B", pool + ",\"route_pool_idx\":1");
                RoutePeer third = RoutePeer.join(server, "B", pool + ",\"route_pool_idx\":2")) {
            client.send("SUB foo 1\r\n").expectSilenceUntilPong();

            first.expectUntilPong();
            second.expectUntilPong();
            third.expectUntilPong("RS+ $G foo");
        }
    }

    @Test
    void shouldTellServersOfEachOther() {
        try (RoutePeer first = RoutePeer.join(server, "B");
                RoutePeer second = RoutePeer.join(server, "C", ",\"connect_urls\":[\"10.0.0.3:4222\"]")) {
            second.sync();
            List<String> lines = new ArrayList<>();
            Await.until("the gossip", () -> lines.addAll(first.linesUntilPong()));
            String line = lines.get(0);
            JsonNode told = RawClient.parseInfo(line.endsWith(" ") ? line : line + " ");

            assertThat(told.path("server_id").asString()).isEqualTo(RoutePeer.id("C"));
            assertThat(told.path("ip").asString()).isEqualTo("nats-route://127.0.0.1:0/");
            assertThat(told.path("connect_urls").get(0).asString()).isEqualTo("10.0.0.3:4222");
            assertThat(told.has("nonce")).isFalse();
        }
    }

    /** A nats-server that hears only of one of them opens no other connection. */
    @Test
    void shouldTellOfThePoolAndOfPinnedAccountsWhicheverConnectsFirst() {
        Assumptions.assumeFalse(TestServer.isReference(), "it tells of each when that connects");
        String pool = ",\"route_pool_size\":3";
        try (RoutePeer first = RoutePeer.join(server, "B", pool);
                RoutePeer second = RoutePeer.open(server).sendConnect("C", "")) {
            List<String> told = new ArrayList<>();

            second.sendInfo("C", pool + ",\"route_account\":\"$SYS\"");

            Await.until("the gossip", () -> told.addAll(first.linesUntilPong()) && told.size() >= 2);
            assertThat(told)
                    .extracting(line -> RawClient.parseInfo(line.strip() + " ")
                            .path("route_account")
                            .asString(""))
                    .containsExactly("", "$SYS");
        }
    }
}
