package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.LoginModel.Port;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JWTs of a leaf node's user and account hold for it as for a client, as with nats-server 2.15.1. */
@Tag("full")
class SignedLeafNodesTest {
    private static final NKey TENANT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SIGNER = Tokens.key(NKey.Type.ACCOUNT);
    private static final String SCOPED = Tokens.sign(
            SIGNER, OperatedServer.USER.publicKey(), "user", "", "'issuer_account':'" + TENANT.publicKey() + "'");

    @TempDir
    Path folder;

    private OperatedServer hub;
    private final List<LoginPeer> peers = new ArrayList<>();

    @BeforeEach
    void start() {
        hub = new OperatedServer(OperatedServer.full(folder) + "\nleafnodes { listen: \"127.0.0.1:-1\" }", TENANT);
    }

    @AfterEach
    void stop() throws IOException {
        for (LoginPeer peer : peers) {
            peer.close();
        }
        hub.close();
    }

    /** @param more further fields of CONNECT */
    private LoginPeer join(Port port, String jwt, String more) throws IOException {
        LoginPeer peer = LoginPeer.open(hub.server(), port, false);
        peers.add(peer);
        assertThat(peer.logIn(",'jwt':'" + jwt + "','sig':'" + peer.signature(OperatedServer.USER) + "'" + more))
                .isEqualTo(TENANT.publicKey());
        return peer;
    }

    private static String user(String nats) {
        return Tokens.user(TENANT, OperatedServer.USER, "", nats);
    }

    private static String scope(String template) {
        return "'signing_keys':[{'kind':'user_scope','key':'" + SIGNER.publicKey() + "','role':'edge','template':{"
                + template + "}}]";
    }

    private static String outcome(LoginPeer leaf, String operations) throws IOException {
        leaf.send(operations + "PING\r\n");
        return leaf.readUntil("PONG"::equals);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLimitThePayload(boolean byUser) throws IOException {
        if (!byUser) {
            hub.push(TENANT, OperatedServer.limits("'payload':4"));
        }
        LoginPeer leaf = join(Port.LEAF, user(byUser ? "'payload':4" : ""), "");

        assertThat(firstToArrive(leaf, "LMSG a 5\r\nfive!\r\nLMSG a 4\r\nfour\r\n"))
                .isEqualTo("MSG a 1 4");
    }

    @Test
    void shouldKeepALearnedPayloadLimitWhenAnAccountIsUpdated() throws IOException {
        assumeFalse(TestServer.isReference(), "nats-server learns no limit");
        String login = ",\"jwt\":\"" + user("'bearer_token':true") + '"';
        RawClient client = hub.logIn(TENANT);
        try (LeafPeer leaf =
                LeafPeer.join(hub.server(), "L", login).send("LS+ a\r\n").sync()) {
            client.send("PUB a 5\r\nlarge\r\n");
            leaf.readUntil("large");
            leaf.send("-ERR 'Maximum Payload Violation'\r\n").hangUp();
        }

        hub.push(TENANT, OperatedServer.limits("'subs':1000"));

        try (LeafPeer leaf =
                LeafPeer.join(hub.server(), "L", login).send("LS+ a\r\n").sync()) {
            client.send("PUB a 5\r\nlarge\r\nPUB a 4\r\ndone\r\n");
            assertThat(leaf.readUntil("done")).doesNotContain("large");
        }
    }

    @Test
    void shouldLimitTheSubscriptionsAndKeepTheConnection() throws IOException {
        LoginPeer leaf = join(Port.LEAF, user("'subs':2"), "");
        assertThat(outcome(leaf, "LS+ a\r\nLS+ b\r\n")).isEqualTo("PONG");

        assertThat(outcome(leaf, "LS+ c\r\n")).isEqualTo("-ERR 'maximum subscriptions exceeded'");

        hub.logIn(TENANT).send("PUB c 0\r\n\r\nPUB a 0\r\n\r\n");
        assertThat(leaf.readUntil(line -> line.startsWith("LMSG"))).startsWith("LMSG a ");
    }

    @Test
    void shouldCloseALeafNodeThatHasMoreSubscriptionsThanItsAccountAllowsNow() throws IOException {
        LoginPeer leaf = join(Port.LEAF, user(""), "");
        assertThat(outcome(leaf, "LS+ a\r\nLS+ b\r\n")).isEqualTo("PONG");

        hub.push(TENANT, OperatedServer.limits("'subs':1"));

        assertThat(leaf.readUntil(line -> false)).isEqualTo("-ERR 'maximum subscriptions exceeded'");
        assertThat(leaf.readUntil(line -> false))
                .as("the end of the connection")
                .isEmpty();
    }

    @Test
    void shouldHaveALeafNodeLogInAgainWhenItsScopeChanges() throws IOException {
        hub.push(TENANT, scope(""));
        LoginPeer leaf = join(Port.LEAF, SCOPED, "");
        LoginPeer unaffected = join(Port.LEAF, user(""), "");

        hub.push(TENANT, scope("'pub':{'deny':['" + LoginSetup.PROBE + "']}"));

        assertThat(leaf.readUntil(line -> false))
                .as("the end of the connection")
                .isEmpty();
        assertThat(join(Port.LEAF, SCOPED, "").publishes()).isFalse();
        assertThat(unaffected.publishes()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'allowed_connection_types':['WEBSOCKET']", "'src':['192.0.2.0/24']", "'proxy_required':true"})
    void shouldCloseThoseWhomTheScopeNoLongerLetsConnect(String template) throws IOException {
        hub.push(TENANT, scope(""));
        List<LoginPeer> connected = List.of(join(Port.LEAF, SCOPED, ""), join(Port.CLIENT, SCOPED, ""));

        hub.push(TENANT, scope(template));

        for (LoginPeer peer : connected) {
            assertThat(peer.readUntil(line -> false)).isIn("", "-ERR 'Authorization Violation'");
        }
    }

    @Test
    void shouldCloseABearerWhenTheScopeAsksForASignature() throws IOException {
        hub.push(TENANT, scope("'bearer_token':true"));
        try (LoginPeer bearer = LoginPeer.open(hub.server(), Port.CLIENT, false)) {
            assertThat(bearer.logIn(",'jwt':'" + SCOPED + "'")).isEqualTo(TENANT.publicKey());

            hub.push(TENANT, scope(""));

            assertThat(bearer.readUntil(line -> false)).isIn("", "-ERR 'Authorization Violation'");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReportNoTraceOnAForbiddenSubject(boolean saysItIsTheHub) throws IOException {
        RawClient receiver = hub.logIn(TENANT)
                .send("SUB commands.> 1\r\nSUB edge.done 2\r\n")
                .expectSilenceUntilPong();
        LoginPeer leaf =
                join(Port.LEAF, user("'pub':{'allow':['edge.>']}"), ",'headers':true,'is_hub':" + saysItIsTheHub);

        for (String destination : List.of("commands.stop", "edge.done")) {
            String headers = "NATS/1.0\r\nNats-Trace-Dest: " + destination + "\r\n\r\n";
            leaf.send("HMSG edge.reading " + headers.length() + " " + headers.length() + "\r\n" + headers + "\r\n");
        }

        assertThat(receiver.readLine()).startsWith("MSG edge.done 2 ");
    }

    @Test
    void shouldTakeAMissingLimitForZero() throws IOException {
        LoginPeer leaf =
                join(Port.LEAF, Tokens.sign(TENANT, OperatedServer.USER.publicKey(), "user", "", "'subs':-1"), "");

        assertThat(firstToArrive(leaf, "LMSG a 1\r\na\r\nLMSG a 0\r\n\r\n")).isEqualTo("MSG a 1 0");
    }

    private String firstToArrive(LoginPeer leaf, String messages) throws IOException {
        assumeFalse(TestServer.isReference(), "nats-server closes the connection with Maximum Payload Violation");
        RawClient receiver = hub.logIn(TENANT).send("SUB a 1\r\n").expectSilenceUntilPong();
        assertThat(outcome(leaf, messages)).isEqualTo("PONG");
        return receiver.readLine();
    }
}
