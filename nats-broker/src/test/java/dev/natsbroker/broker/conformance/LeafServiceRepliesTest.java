package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leaf node needs no permission to respond to another account, but the prefix of such responses opens no other subject. */
class LeafServiceRepliesTest {
    @AutoClose
    private final TestServer server = EmbeddedServer.start("""
            cluster { name: %s, listen: "127.0.0.1:-1", pool_size: -1 }
            leafnodes { listen: "127.0.0.1:-1" }
            accounts {
              A { exports: [{service: svc, response_type: stream}], users: [
                {user: a, password: p}
                {user: listed, password: p, permissions: {publish: up}}
                {user: responder, password: p, permissions: {allow_responses: true}}
                {user: wide, password: p, permissions: {publish: {deny: other}}}
                {user: denied, password: p, permissions: {publish: {deny: "_R_.>"}}}
              ] }
              B { imports: [{service: {account: A, subject: svc}}], users: [{user: b, password: p}] }
            }
            """.formatted(RoutePeer.CLUSTER));

    @ParameterizedTest
    @CsvSource({"listed, true", "responder, true", "wide, true", "denied, false"})
    void shouldTakeAllResponsesToAnotherAccount(String user, boolean isTaken) {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"" + user + "\",\"pass\":\"p\"");
                Door.Visitor requester = Door.CLIENT.enter(server, "b")) {
            leaf.send("LS+ svc\r\n").sync();
            requester.subscribe("inbox");
            requester.publish("svc inbox", "request");
            String reply = leaf.readUntil("request").replaceAll("(?s).*MSG svc (\\S+) .*", "$1");

            leaf.send("LMSG %1$s 3\r\none\r\nLMSG %1$s 3\r\ntwo\r\n".formatted(reply))
                    .sync();

            assertThat(requester.hasGot("two")).isEqualTo(isTaken);
        }
    }

    @Test
    void shouldTakeAResponseThatAnotherServerAwaits() {
        try (RoutePeer route = RoutePeer.join(server, "R");
                Door.Visitor leaf = Door.LEAF_NODE.enter(server, "listed")) {
            route.send("RS+ A _R_.abcdef.>\r\n").sync();

            leaf.publish("_R_.abcdef.ghijkl", "response");

            assertThat(route.linesUntilPong()).contains("response");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {">", "*.orders.*", "_R_.>", "_R_.*.create"})
    void shouldNotLetThePrefixReachOtherSubscribers(String subscription) {
        try (Door.Visitor subscriber = Door.CLIENT.enter(server, "a");
                Door.Visitor accomplice = Door.LEAF_NODE.enter(server, "listed");
                Door.Visitor leaf = Door.LEAF_NODE.enter(server, "listed");
                Door.Visitor allowed = Door.LEAF_NODE.enter(server, "wide")) {
            subscriber.subscribe(subscription);
            accomplice.subscribe("_R_.orders.>");

            leaf.publish("_R_.orders.create", "forged");
            allowed.publish("_R_.orders.create", "allowed");

            assertThat(subscriber.hasGot("allowed")).isTrue();
            assertThat(subscriber.hasGot("forged")).isFalse();
        }
    }
}
