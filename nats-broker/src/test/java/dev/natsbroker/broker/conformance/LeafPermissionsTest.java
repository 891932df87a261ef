package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Leaf nodes that sign in as users with permissions. */
class LeafPermissionsTest {
    @AutoClose
    private final TestServer server = TestServer.start("""
            server_name: H
            leafnodes { listen: "127.0.0.1:-1" }
            authorization { users: [
              {user: a, password: a}
              {user: leaf, password: leaf, permissions: {publish: ["up.>"], subscribe: {allow: ["down.>"], deny: ["down.secret"]}}}
              {user: service, password: p, permissions: {subscribe: svc, allow_responses: {max: 1, expires: "1s"}}}
              {user: worker, password: p, permissions: {subscribe: {deny: ["work closed"]}}}
            ] }
            no_auth_user: a
            """);

    @AutoClose
    private final RawClient client = server.connect();

    private LeafPeer join(String fields) {
        return LeafPeer.join(server, "L", ",\"user\":\"leaf\",\"pass\":\"leaf\"" + fields);
    }

    @Test
    void shouldSayWhatIsAllowed() {
        try (LeafPeer leaf = join("")) {
            assertThat(leaf.bound().path("import").toString())
                    .isEqualTo("{\"allow\":[\"down.>\"],\"deny\":[\"down.secret\"]}");
            assertThat(leaf.bound().path("export").toString()).isEqualTo("{\"allow\":[\"up.>\"]}");
        }
    }

    @Test
    void shouldDeliverWhatIsAllowedToWildcards() {
        try (LeafPeer leaf = join(",\"deny_pub\":[\"down.noise\"]")) {
            leaf.send("LS+ >\r\n").sync();

            client.send("PUB down.a 1\r\nx\r\nPUB other 1\r\nx\r\nPUB down.secret 1\r\nx\r\nPUB down.noise 1\r\nx\r\n")
                    .expectSilenceUntilPong();

            leaf.expectUntilPong("LMSG down.a 1", "x");
        }
    }

    @Test
    void shouldEndAConnectionThatPublishesWhatItMayNot() {
        try (LeafPeer leaf = join("")) {
            client.send("SUB > 1\r\n").expectSilenceUntilPong();
            leaf.send("LMSG up.a 1\r\nx\r\n").sync();
            client.expect("MSG up.a 1 1\r\nx\r\n");

            leaf.send("LMSG other 1\r\nx\r\n");

            assertThat(leaf.readUntilClosed()).endsWith("-ERR 'Permissions Violation for Publish to \"other\"'\r\n");
        }
        client.expectSilenceUntilPong();
    }

    @Test
    void shouldEndAConnectionThatSubscribesToWhatItMayNot() {
        try (LeafPeer leaf = join("")) {
            leaf.send("LS+ other\r\n");

            assertThat(leaf.readUntilClosed())
                    .endsWith("-ERR 'Permissions Violation for Subscription to \"other\"'\r\n");
        }
    }

    private LeafPeer askedService() {
        LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"service\",\"pass\":\"p\"");
        leaf.send("LS+ svc\r\n").sync();
        client.send("SUB inbox 1\r\nPUB svc inbox 0\r\n\r\n").expectSilenceUntilPong();
        assertThat(leaf.linesUntilPong()).contains("LMSG svc inbox 0");
        return leaf;
    }

    private static void assertMayNotPublish(LeafPeer leaf, String subject) {
        leaf.send("LMSG " + subject + " 0\r\n\r\n");
        assertThat(leaf.readUntilClosed())
                .endsWith("-ERR 'Permissions Violation for Publish to \"" + subject + "\"'\r\n");
    }

    @Test
    void shouldAllowAsManyResponsesAsTheUserMaySend() {
        try (LeafPeer leaf = askedService()) {
            leaf.send("LMSG inbox 2\r\nok\r\n");
            client.expect("MSG inbox 1 2\r\nok\r\n");

            assertMayNotPublish(leaf, "inbox");
        }
    }

    @Test
    void shouldAllowNothingButResponses() {
        try (LeafPeer leaf = askedService()) {
            assertMayNotPublish(leaf, "other");
        }
    }

    @Test
    void shouldAllowNoLateResponse() {
        assumeTrue(server.hasManualClock());
        try (LeafPeer leaf = askedService()) {
            server.advance(Duration.ofMillis(1001));

            assertMayNotPublish(leaf, "inbox");
        }
    }

    @Test
    void shouldSendNothingForAQueueGroupThatIsDenied() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"worker\",\"pass\":\"p\"")) {
            leaf.send("LS+ work closed 1\r\nLS+ work open 1\r\n").sync();

            client.send("PUB work 1\r\nx\r\n").expectSilenceUntilPong();

            leaf.expectUntilPong("LMSG work | open 1", "x");
        }
    }

    @Test
    void shouldPassOverADeniedSubjectThatIsNone() {
        try (LeafPeer leaf = join(",\"deny_pub\":[\"a..b\",\"\"]")) {
            leaf.send("LS+ down.a\r\n").sync();

            client.send("PUB down.a 1\r\nx\r\n").expectSilenceUntilPong();

            leaf.expectUntilPong("LMSG down.a 1", "x");
        }
    }
}
