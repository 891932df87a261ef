package dev.natsbroker.broker.conformance;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Each side has its own JetStream: what arrives of the other one's subjects. */
class LeafDeniesTest {
    private static final String OF_JETSTREAM = messages("$JS.API.INFO", "$KV.b.k", "$OBJ.b.k");
    private static final String OF_REPLICAS = messages("$NRG.x", "$NRG.JVM.x", "$JSC.x");
    private static final String SYSTEM_USER = "\"user\":\"s\",\"pass\":\"p\"";

    @AutoClose
    private final ScriptedHub port = new ScriptedHub();

    private TestServer start(String account) {
        return TestServer.start("""
                server_name: M
                leafnodes { listen: "127.0.0.1:-1", %s }
                accounts {
                  A { users: [{ user: a, password: p }] }
                  S { users: [{ user: s, password: p }] }
                }
                system_account: S
                no_auth_user: a
                """.formatted(port.remote("account: " + account)));
    }

    private static String messages(String... subjects) {
        StringBuilder lines = new StringBuilder();
        for (String subject : subjects) {
            lines.append("LMSG ").append(subject).append(" 0\r\n\r\n");
        }
        return lines.toString();
    }

    private static void assertDropped(String lines, LeafPeer from, RawClient client) {
        client.send("SUB $JS.> 1\r\nSUB $KV.> 2\r\nSUB $OBJ.> 3\r\nSUB $NRG.> 4\r\nSUB $JSC.> 5\r\nSUB last 6\r\n")
                .expectSilenceUntilPong();

        from.send(lines + messages("last"));

        client.expect("MSG last 6 0\r\n\r\n");
    }

    @Test
    void shouldDropThoseOfAHub() {
        try (TestServer server = start("A");
                LeafPeer hub = port.admit("");
                RawClient client = server.connect()) {
            assertDropped(OF_JETSTREAM, hub, client);
        }
    }

    @Test
    void shouldDropThoseOfAHubInTheSystemAccount() {
        try (TestServer server = start("S");
                LeafPeer hub = port.admit(",\"domain\":\"hub\"");
                RawClient client = server.connect(SYSTEM_USER)) {
            assertDropped(OF_JETSTREAM + OF_REPLICAS, hub, client);
        }
    }

    @Test
    void shouldDropThoseOfALeafNodeInTheSystemAccount() {
        assumeFalse(TestServer.isReference());
        try (TestServer server = start("A");
                LeafPeer leaf = LeafPeer.join(server, "L", "," + SYSTEM_USER);
                RawClient client = server.connect(SYSTEM_USER)) {
            String disguised = messages("_GR_.aaaaaa.bbbbbb.$NRG.JVM.x", "last $NRG.JVM.x");

            assertDropped(OF_JETSTREAM + OF_REPLICAS + disguised, leaf, client);
        }
    }

    /** A nats-server with {@code default_js_domain} sends them on purpose. */
    @Test
    void shouldLeaveThoseOfOtherLeafNodesToThePermissionsOfTheirUsers() {
        try (TestServer server = start("A");
                LeafPeer leaf = LeafPeer.join(server, "L", "");
                RawClient client = server.connect()) {
            client.send("SUB $KV.> 1\r\n").expectSilenceUntilPong();

            leaf.send(messages("$KV.b.k"));

            client.expect("MSG $KV.b.k 1 0\r\n\r\n");
        }
    }
}
