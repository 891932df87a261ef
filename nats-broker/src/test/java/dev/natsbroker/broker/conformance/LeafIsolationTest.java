package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server between a hub and leaf nodes of its own: an isolated connection hears nothing of what other leaf node connections want. */
class LeafIsolationTest {
    @AutoClose
    private final ScriptedHub port = new ScriptedHub();

    private TestServer start(String ofAll, String ofRemote) {
        return TestServer.start("""
                server_name: M
                leafnodes {
                  listen: "127.0.0.1:-1"
                  %s
                  %s
                }
                accounts {
                  A { users: [{ user: a, password: p }], exports: [{ stream: "news.>" }] }
                  B { users: [{ user: b, password: p }], imports: [{ stream: { account: A, subject: "news.>" } }] }
                }
                no_auth_user: a
                """.formatted(ofAll, port.remote("account: A\n" + ofRemote)));
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', true, true",
        "'', isolate_leafnode_interest: true, false, true",
        "isolate_leafnode_interest: true, '', false, false"
    })
    void shouldPassOnInterestUnlessIsolated(String ofAll, String ofRemote, boolean goesUp, boolean goesDown) {
        try (TestServer server = start(ofAll, ofRemote);
                LeafPeer hub = port.admit("");
                LeafPeer leaf = LeafPeer.join(server, "L", "");
                RawClient client = server.connect()) {
            leaf.send("LS+ below\r\n").sync();
            hub.send("LS+ above\r\n");
            client.send("SUB ready 1\r\n").expectSilenceUntilPong();
            hub.send("LMSG ready 0\r\n\r\n");
            client.expect("MSG ready 1 0\r\n\r\n").send("SUB last 2\r\n");

            assertThat(hub.readUntil("LS+ last").contains("LS+ below")).isEqualTo(goesUp);
            assertThat(leaf.readUntil("LS+ last").contains("LS+ above")).isEqualTo(goesDown);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', true", "isolate_leafnode_interest: true, false"})
    void shouldTreatLeafNodesThatImportAStreamAlike(String ofRemote, boolean goesUp) {
        try (TestServer server = start("", ofRemote);
                LeafPeer hub = port.admit("");
                LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"b\",\"pass\":\"p\"");
                RawClient client = server.connect()) {
            leaf.send("LS+ news.1\r\n").sync();
            client.send("SUB last 1\r\n");

            assertThat(hub.readUntil("LS+ last").contains("LS+ news.1")).isEqualTo(goesUp);
        }
    }

    @Test
    void shouldAskItsHubForIsolation() {
        try (TestServer server = start("", "request_isolation: true");
                LeafPeer hub = port.greet("")) {
            assertThat(hub.info().path("isolate").asBoolean())
                    .as("at port %d", server.port())
                    .isTrue();
        }
    }
}
