package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The port for leaf nodes with servers that are old, can do less, or say what they should not. */
class LeafPortTest {
    @AutoClose
    private final TestServer server = TestServer.start(
            "server_name: H",
            "cluster { name: C1, listen: \"127.0.0.1:-1\" }",
            "leafnodes { listen: \"127.0.0.1:-1\", min_version: \"2.10.0\", compression: off }");

    @AutoClose
    private final RawClient client = server.connect("\"headers\":true").answeringPings();

    @ParameterizedTest
    @ValueSource(
            strings = {"GET / HTTP/1.1\r\n\r\n", "SSH-2.0-OpenSSH_9.6\r\n", "\u0016\u0003\u0001\r\n", "RS+ $G foo\r\n"})
    void shouldTurnAwayOtherProtocols(String first) {
        try (LeafPeer stranger = LeafPeer.open(server).send(first)) {
            assertThat(stranger.readUntilClosed()).isEqualTo("-ERR 'Authorization Violation'\r\n");
        }
    }

    @Test
    void shouldTurnAwayWhoSaysNothing() {
        try (LeafPeer silent = LeafPeer.open(server)) {
            server.advance(Duration.ofSeconds(2));

            assertThat(silent.readUntilClosed()).endsWith("-ERR 'Authentication Timeout'\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.9.25", ""})
    void shouldRejectAnOlderVersion(String version) {
        try (LeafPeer leaf = LeafPeer.open(server).sendConnect("L", ",\"version\":\"" + version + "\"")) {
            assertThat(leaf.readUntilClosed())
                    .endsWith("-ERR 'connection rejected since minimum version required is \"2.10.0\"'\r\n");
        }
    }

    @Test
    void shouldDeclineCompression() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"version\":\"2.10.0\",\"compress_mode\":\"s2_auto\"")) {
            assertThat(leaf.info().path("compression").asString("")).isIn("", "off");

            leaf.expectUntilPong();
        }
    }

    @Test
    void shouldGoOnAfterAnError() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", "")) {
            leaf.send("-ERR 'anything'\r\n").expectUntilPong();
        }
    }

    @Test
    void shouldTakeControlLinesOfUpTo64KiB() {
        String subject = "x".repeat(65_000);
        client.send("SUB * 1\r\n").expectSilenceUntilPong();
        try (LeafPeer leaf = LeafPeer.join(server, "L", "")) {
            leaf.send("LMSG " + subject + " 0\r\n\r\n");
            client.expect("MSG " + subject + " 1 0\r\n\r\n");

            leaf.send("LS+ " + "x".repeat(66_000) + "\r\n");

            assertThat(leaf.readUntilClosed()).endsWith("-ERR 'maximum control line exceeded'\r\n");
        }
    }

    @Test
    void shouldServeAQueueGroupAtALeafNodeLast() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", "")) {
            leaf.send("LS+ work g 1000\r\n").sync();
            client.send("SUB work g 1\r\n" + "PUB work 0\r\n\r\n".repeat(20)).expect("MSG work 1 0\r\n\r\n".repeat(20));

            client.send("UNSUB 1\r\nPUB work 1\r\nx\r\n").expectSilenceUntilPong();

            assertThat(leaf.linesUntilPong())
                    .filteredOn(line -> line.startsWith("LMSG"))
                    .containsExactly("LMSG work | g 1");
        }
    }

    @Test
    void shouldPreferAMemberOnAnotherServerOfTheClusterToALeafNode() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", "");
                RoutePeer route = RoutePeer.join(server, "B")) {
            leaf.send("LS+ work g 1000\r\n").sync();
            route.send("RS+ $G work g 1\r\n").sync();

            client.send("PUB work 0\r\n\r\n".repeat(20)).expectSilenceUntilPong();

            assertThat(route.linesUntilPong())
                    .filteredOn("RMSG $G work | g 0"::equals)
                    .hasSize(20);
            assertThat(leaf.linesUntilPong()).noneMatch(line -> line.startsWith("LMSG"));
        }
    }

    @Test
    void shouldLeaveOutHeadersForALeafNodeThatKnowsNone() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"headers\":false")) {
            leaf.send("LS+ foo\r\n").sync();

            client.send("HPUB foo 18 20\r\nNATS/1.0\r\nA: b\r\n\r\nhi\r\n").expectSilenceUntilPong();

            leaf.expectUntilPong("LMSG foo 2", "hi");
        }
    }

    @Test
    void shouldShowADeliveryOfJetStreamUnderItsOwnSubject() {
        client.send("SUB inbox 1\r\n").expectSilenceUntilPong();
        try (LeafPeer leaf = LeafPeer.join(server, "L", "")) {
            leaf.send("LMSG inbox $JS.ACK.S.C.1.2.3.4.5@orders.new 2\r\nhi\r\n");

            client.expect("MSG orders.new 1 $JS.ACK.S.C.1.2.3.4.5 2\r\nhi\r\n");
        }
    }

    @Test
    void shouldSendNoMessageThatIsOnlyTracedToALeafNodeThatWouldDeliverIt() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"protocol\":2")) {
            leaf.send("LS+ foo\r\n").sync();
            String headers = "NATS/1.0\r\nNats-Trace-Dest: report\r\nNats-Trace-Only: true\r\n\r\n";

            client.send("HPUB foo %d %d\r\n%s\r\n".formatted(headers.length(), headers.length(), headers))
                    .expectSilenceUntilPong();

            leaf.expectUntilPong();
        }
    }
}
