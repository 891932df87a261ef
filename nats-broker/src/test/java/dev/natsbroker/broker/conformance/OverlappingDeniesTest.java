package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Denied subjects and queue groups that cover only a part of a subscription. */
class OverlappingDeniesTest {
    @AutoClose
    private final TestServer server = TestServer.start("""
            server_name: A
            leafnodes { listen: "127.0.0.1:-1" }
            gateway { name: GA, listen: "127.0.0.1:-1" }
            accounts { AC { users: [
              {user: a, password: p}
              {user: limited, password: p, permissions: {subscribe: {deny: ["admin.>", "> restricted", "*.secret", "work.b closed"]}}}
              {user: leaf, password: p, permissions: {subscribe: {deny: ["*.secret", "work.b closed"]}}}
            ] }, SYS {} }
            system_account: SYS
            """);

    @AutoClose
    private final TraceClient publisher = new TraceClient(server, "a");

    private void publish(String... subjects) {
        for (String subject : subjects) {
            publisher.send("PUB " + subject + " 0\r\n\r\n");
        }
    }

    private LeafPeer leafNode(String interest) {
        return LeafPeer.join(server, "L", ",\"user\":\"leaf\",\"pass\":\"p\"")
                .send(interest)
                .sync();
    }

    @Test
    void shouldDenyASubjectToEveryQueueGroup() {
        try (TraceClient limited = new TraceClient(server, "limited")) {
            assertThat(limited.send("SUB admin.a workers 1\r\n"))
                    .containsExactly(
                            "-ERR 'Permissions Violation for Subscription to \"admin.a\" using queue \"workers\"'");
        }
    }

    @Test
    void shouldFilterWhereTwoWildcardsOverlap() {
        try (TraceClient limited = new TraceClient(server, "limited", "foo.*")) {
            publish("foo.secret", "foo.open");

            assertThat(limited.received()).containsExactly("MSG foo.open 0 0", "");
        }
    }

    @Test
    void shouldFilterForTheDeniedQueueGroupOnly() {
        try (TraceClient limited = new TraceClient(server, "limited", "work.* closed", "work.b open")) {
            publish("work.b", "work.a");

            assertThat(limited.received()).containsExactly("MSG work.b 1 0", "", "MSG work.a 0 0", "");
        }
    }

    @Test
    void shouldNameTheQueueGroupOfADenyInUserInfo() {
        try (TraceClient limited = new TraceClient(server, "limited", "inbox");
                RawClient asker = server.connect("\"user\":\"limited\",\"pass\":\"p\"")) {
            asker.send("PUB $SYS.REQ.USER.INFO inbox 0\r\n\r\n");

            assertThat(limited.next()).contains("\"work.b closed\"");
        }
    }

    @Test
    void shouldFilterForALeafNodeWhereTwoWildcardsOverlap() {
        try (LeafPeer leaf = leafNode("LS+ foo.*\r\n")) {
            publish("foo.secret", "foo.open");

            leaf.expectUntilPong("LMSG foo.open 0", "");
        }
    }

    @Test
    void shouldLeaveADeniedQueueGroupOutOfAMessageToALeafNode() {
        try (LeafPeer leaf = leafNode("LS+ work.* closed 1\r\nLS+ work.* open 1\r\nLS+ work.*\r\n")) {
            publish("work.b");

            leaf.expectUntilPong("LMSG work.b | open 0", "");
        }
    }

    @Test
    void shouldServeAQueueGroupOfALeafNodeWhereItIsNotDenied() {
        try (LeafPeer leaf = leafNode("LS+ work.* closed 1\r\n")) {
            publish("work.b", "work.a");

            leaf.expectUntilPong("LMSG work.a | closed 0", "");
        }
    }

    @ParameterizedTest
    @CsvSource({"work.b, closed", "work.secret, open"})
    void shouldServeAQueueGroupInAnotherClusterWhenALeafNodeIsDenied(String subject, String queue) {
        try (GatewayPeer other = GatewayPeer.join(server, "GB").want("RS+ AC work.* " + queue + " 1\r\n");
                LeafPeer leaf = leafNode("LS+ work.* " + queue + " 1\r\n")) {
            publish(subject);

            assertThat(other.messages()).containsExactly("RMSG AC " + subject + " | " + queue + " 0", "");
            leaf.expectUntilPong();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization { users: [{user: a, password: p, permissions: {publish: {deny: \"a q\"}}}] }",
                "authorization { users: [{user: a, password: p, permissions: {subscribe: {deny: \"a q..r\"}}}] }",
                "authorization { users: [{user: a, password: p, permissions: {subscribe: {deny: \" \"}}}] }",
                "cluster { name: C, listen: \"127.0.0.1:-1\", permissions: {export: {deny: \"a q\"}} }",
                "cluster { name: C, listen: \"127.0.0.1:-1\", permissions: {import: {deny: \"a q\"}} }"
            })
    void shouldNotStartWithADenyThatWouldDenyNothing(String conf) {
        assertThatThrownBy(() -> TestServer.start(conf).close()).hasMessageContaining("is not a valid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"deny_imports", "deny_exports"})
    void shouldNotStartWithAQueueGroupInTheDeniesOfARemote(String key) {
        try (ScriptedHub hub = new ScriptedHub()) {
            String conf = "leafnodes { " + hub.remote(key + ": \"a q\"") + " }";

            assertThatThrownBy(() -> TestServer.start(conf).close()).hasMessageContaining("is not a valid");
        }
    }
}
