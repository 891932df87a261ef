package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What other servers may do before they have logged in, and what they cannot change afterwards. */
class PeerHandshakeTest {
    private static final String REJECTED = "-ERR 'Authorization Violation'\r\n";
    private static final String LEAF_PORT = "leafnodes { listen: \"127.0.0.1:-1\" }";
    private static final NKey KEY = Tokens.key(NKey.Type.USER);

    @AutoClose
    private final TestServer server = TestServer.start("""
            server_name: A
            cluster { name: C1, listen: "127.0.0.1:-1", authorization { user: r, password: p } }
            gateway { name: C1, listen: "127.0.0.1:-1", authorization { user: g, password: p } }
            leafnodes { listen: "127.0.0.1:-1" }
            accounts {
              AC { users: [
                {user: a, password: p}
                {user: leaf, password: p, permissions: {publish: "up.>", subscribe: "down.>"}}
                {nkey: %s}
              ] }
              SYS {}
            }
            system_account: SYS
            no_auth_user: a
            """.formatted(KEY.publicKey()));

    @AutoClose
    private final TraceClient client = new TraceClient(server, "a", "secret");

    @ParameterizedTest
    @CsvSource({"route, RMSG AC", "gateway, RMSG AC", "leaf, LMSG"})
    void shouldKeepTheUserWithoutCredentialsForClients(String kind, String verb) {
        int port = switch (kind) {
            case "route" -> server.clusterPort();
            case "gateway" -> server.gatewayPort();
            default -> server.leafNodePort();
        };
        try (RawClient peer = RawClient.dial(port)) {
            peer.send(verb + " secret 0\r\n\r\n");

            assertThat(peer.readUntilClosed()).endsWith(REJECTED);
            assertThat(client.received()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LS+ a",
                "LS- a",
                "LMSG secret 0\r\n",
                "INFO {\"remote_account\":\"AC\"}\r\nLS+ a",
                "-ERR 'Loop detected'\r\nLS+ a"
            })
    void shouldDoNothingForALeafNodeThatHasOnlySentInfo(String operations) {
        try (LeafPeer leaf = LeafPeer.open(server)) {
            leaf.send("INFO {\"compression\":\"off\"}\r\n" + operations + "\r\n");

            assertThat(leaf.readUntilClosed()).endsWith(REJECTED);
            assertThat(client.received()).isEmpty();
        }
    }

    @Test
    void shouldNotLetALeafNodeChooseItsNonce() {
        String signature = Tokens.base64(KEY.sign("chosen".getBytes(StandardCharsets.US_ASCII)));
        try (LeafPeer leaf = LeafPeer.open(server)) {
            leaf.send("INFO {\"compression\":\"off\",\"nonce\":\"chosen\"}\r\n")
                    .sendConnect("L", ",\"nkey\":\"" + KEY.publicKey() + "\",\"sig\":\"" + signature + '"');

            assertThat(leaf.readUntilClosed()).endsWith(REJECTED);
        }
    }

    @Test
    void shouldNotLetALeafNodeWidenItsPermissionsByInfo() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"leaf\",\"pass\":\"p\"")) {
            String info =
                    "INFO {\"compression\":\"off\",\"import\":{\"allow\":[\">\"]},\"export\":{\"allow\":[\">\"]}}\r\n";

            leaf.send(info + info + "LMSG secret 0\r\n\r\n");

            assertThat(leaf.readUntilClosed()).contains("Permissions Violation for Publish");
            assertThat(client.received()).isEmpty();
        }
    }

    @Test
    void shouldCheckAReplyOfALeafNodeWithoutThePrefixOfGateways() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"leaf\",\"pass\":\"p\"")) {
            leaf.send("LMSG _GR_.abcdef.ghijkl.up.1 0\r\n\r\n").sync();

            leaf.send("LMSG _GR_.abcdef.ghijkl.secret 0\r\n\r\n");

            assertThat(leaf.readUntilClosed()).contains("Permissions Violation for Publish");
        }
    }

    @Test
    void shouldNotWaitForTheEndOfAnEndlessConnect() {
        for (int port : List.of(server.clusterPort(), server.gatewayPort(), server.leafNodePort())) {
            try (RawClient peer = RawClient.dial(port)) {
                peer.trySend(("CONNECT {\"name\":\"" + "x".repeat(200_000)).getBytes(StandardCharsets.US_ASCII));

                assertThat(peer.readUntilClosed()).doesNotContain("Timeout");
            }
        }
    }

    @Test
    void shouldNotOfferUserInfoToOtherServers() {
        try (RoutePeer peer = RoutePeer.open(server)) {
            peer.sendConnect("B", ",\"user\":\"r\",\"pass\":\"p\"").sendInfo("B", "");
            client.send("SUB marker 9\r\n");

            String interest = peer.socket().readUntil("RS+ AC marker")
                    + peer.send("PING\r\n").socket().readUntil("PONG");

            assertThat(interest).contains("RS+ SYS $SYS.REQ.").doesNotContain("$SYS.REQ.USER.");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            token: t             | ,"auth_token":"t"      | INFO
            token: t             | ,"auth_token":"wrong"  | -ERR
            token: t             | ,"user":"t"            | -ERR
            user: u, password: p | ,"user":"u","pass":"p" | INFO
            user: u, password: p | ,"user":""             | -ERR
            """)
    void shouldAskALeafNodeForTheCredentialsOfClients(String login, String fields, String answer) {
        try (TestServer hub = TestServer.start(LEAF_PORT, "authorization { " + login + " }");
                RawClient leaf = RawClient.open(hub.leafNodePort())) {
            leaf.send("CONNECT {\"name\":\"L\"" + fields + "}\r\n");

            assertThat(leaf.readLine()).startsWith(answer);
        }
    }

    @Test
    void shouldSendTheUserOfAUrlWithoutPasswordAsAToken() {
        try (ScriptedHub hub = new ScriptedHub();
                TestServer leaf =
                        TestServer.start("leafnodes { remotes: [{ url: \"nats://t@" + hub.address() + "\" }] }");
                LeafPeer peer = hub.greet("")) {
            assertThat(leaf.port()).isPositive();
            assertThat(peer.info().path("auth_token").asString("")).isEqualTo("t");
        }
    }

    @Test
    void shouldSendThePasswordOfAUrlBesideAnNkey() {
        try (ScriptedHub hub = new ScriptedHub();
                TestServer leaf = TestServer.start("leafnodes { remotes: [{ url: \"nats://u:p@" + hub.address()
                        + "\", nkey: " + KEY.seed() + " }] }");
                LeafPeer peer = hub.greet(",\"nonce\":\"n\"")) {
            assertThat(leaf.port()).isPositive();
            assertThat(peer.info().path("nkey").asString("")).isEqualTo(KEY.publicKey());
            assertThat(peer.info().path("pass").asString("")).isEqualTo("p");
        }
    }
}
