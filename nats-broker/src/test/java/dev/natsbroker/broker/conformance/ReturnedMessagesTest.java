package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Another server sends a message for a queue group that has no member here any more. */
class ReturnedMessagesTest {
    enum Release {
        NATS_SERVER(""),
        CURRENT(",\"counts_retries\":true");

        private final String fields;

        Release(String fields) {
            this.fields = fields;
        }
    }

    @AutoClose
    private final TestServer server = TestServer.start("""
            cluster { name: C1, listen: "127.0.0.1:-1" }
            leafnodes { listen: "127.0.0.1:-1" }
            accounts { A { users: [
              {user: a, password: a}
              {user: service, password: a, permissions: {allow_responses: true}}
            ] } }
            no_auth_user: a
            """);

    @BeforeEach
    void skipNatsServer() {
        assumeTrue(server.hasManualClock());
    }

    private static String job(int hops) {
        return "RMSG A work | " + "q ".repeat(hops + 1) + "2";
    }

    private static LeafPeer leaf(TestServer hub, String user, String fields) {
        return LeafPeer.join(hub, "L", ",\"user\":\"" + user + "\",\"pass\":\"a\"" + fields);
    }

    @ParameterizedTest
    @CsvSource({"CURRENT, 0", "CURRENT, 11"})
    void shouldReturnItWithOneMoreHop(Release release, int hops) {
        try (RoutePeer peer = RoutePeer.join(server, "B", release.fields)) {
            peer.send("RS+ A work q 1\r\n" + job(hops) + "\r\nhi\r\n").expectUntilPong(job(hops + 1), "hi");
        }
    }

    @ParameterizedTest
    @CsvSource({"CURRENT, 12", "NATS_SERVER, 0"})
    void shouldNotLetItCircle(Release release, int hops) {
        try (RoutePeer peer = RoutePeer.join(server, "B", release.fields)) {
            peer.send("RS+ A work q 1\r\n" + job(hops) + "\r\nhi\r\n").expectUntilPong();
        }
    }

    @ParameterizedTest
    @CsvSource("CURRENT, 12")
    void shouldNotLetItCircleThroughAThirdServer(Release release, int hops) {
        try (RoutePeer peer = RoutePeer.join(server, "B", release.fields);
                RoutePeer third = RoutePeer.join(server, "C", release.fields)) {
            third.send("RS+ A work q 1\r\n").sync();

            peer.send(job(hops) + "\r\nhi\r\n").sync();

            assertThat(third.linesUntilPong()).doesNotContain("hi");
        }
    }

    /** In a leaf node cluster that maps the subject, messages have the mark although no member has left. */
    @Test
    void shouldRepeatItForPlainSubscriptionsOfNatsServerOnlyIfTheClusterHasNoMember() {
        try (RoutePeer peer = RoutePeer.join(server, "B", Release.CURRENT.fields);
                RoutePeer third = RoutePeer.join(server, "C", Release.CURRENT.fields);
                LeafPeer leaf = leaf(server, "a", "")) {
            leaf.send("LS+ work q 1\r\nLS+ work\r\n").sync();
            peer.send(job(1) + "\r\nhi\r\n").sync();
            assertThat(leaf.linesUntilPong()).containsOnlyOnce("hi");

            third.send("RS+ A work q 1\r\n").sync();
            peer.send(job(1) + "\r\nhi\r\n").sync();
            assertThat(third.linesUntilPong()).containsOnlyOnce("hi");
            assertThat(leaf.linesUntilPong()).doesNotContain("hi");
        }
    }

    @ParameterizedTest
    @CsvSource({"CURRENT, 1, true", "CURRENT, 2, false"})
    void shouldGiveAFleetWhatHasNotLeftTheCluster(Release release, int hops, boolean isGiven) {
        try (RoutePeer peer = RoutePeer.join(server, "B", release.fields);
                LeafPeer site = leaf(server, "a", ",\"cluster\":\"fleet\"")) {
            site.send("LS+ work q 1\r\n").sync();
            peer.send(job(hops) + "\r\nhi\r\n").sync();
            assertThat(site.linesUntilPong().contains("hi")).isEqualTo(isGiven);
        }
    }

    @Test
    void shouldLetALeafNodeTellWhatCannotBeFromItsOwnFleet() {
        try (RoutePeer peer = RoutePeer.join(server, "B", Release.CURRENT.fields);
                LeafPeer leaf = leaf(server, "a", Release.CURRENT.fields)) {
            leaf.send("LS+ work q 1\r\n").sync();
            peer.send(job(1) + "\r\nhi\r\n").sync();
            assertThat(leaf.linesUntilPong()).contains("LMSG work | q q 2");

            leaf.send("LMSG work | q 2\r\nhi\r\n").expectUntilPong("LMSG work | q q q 2", "hi");
        }
    }

    @ParameterizedTest
    @CsvSource({"a, true", "service, false"})
    void shouldNotInviteALeafNodeThatMayOnlyRespond(String user, boolean isInvited) {
        try (LeafPeer leaf = leaf(server, user, Release.CURRENT.fields)) {
            assertThat(leaf.bound().has("counts_retries")).isEqualTo(isInvited);
        }
    }

    @Test
    void shouldTellARetryFromAHubThatInvitesNoReturns() {
        try (ScriptedHub port = new ScriptedHub();
                TestServer leaf = TestServer.start("leafnodes { " + port.remote("") + " }");
                LeafPeer hub = port.admit(",\"go\":\"java17\"");
                RawClient client = leaf.connect()) {
            client.send("SUB work 1\r\nSUB work q 2\r\n").expectSilenceUntilPong();

            hub.send("LMSG work | q q 2\r\nhi\r\n").sync();

            client.expect("MSG work 2 2\r\nhi\r\n");
            client.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldNotNameALeafNodeAsTheSenderOfWhatItReturns() {
        try (TestServer hub = TestServer.start("""
                        leafnodes { listen: "127.0.0.1:-1" }
                        accounts { A { users: [{user: a, password: a}], verified_sender: [work] } }
                        no_auth_user: a
                        """);
                RawClient worker = hub.connect();
                LeafPeer leaf = leaf(hub, "a", Release.CURRENT.fields)) {
            worker.send("CONNECT {\"headers\":true}\r\nSUB work q 1\r\n").expectSilenceUntilPong();

            leaf.send("LMSG work | q q 2\r\nhi\r\nLMSG work | q 2\r\nhi\r\n");

            worker.expect("MSG work 1 2\r\nhi\r\nHMSG work 1 ");
        }
    }
}
