package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Clusters that are connected to each other: how they get to know each other, and what crosses. */
class GatewayTest {
    @AutoClose
    private final TestServer server = TestServer.start("""
            server_name: A
            gateway { name: GA, listen: "127.0.0.1:-1" }
            accounts { AC { users: [{user: a, password: a}] }, AD { users: [{user: d, password: d}] } }
            no_auth_user: a
            """);

    @AutoClose
    private final RawClient client = server.connect("\"headers\":true", "\"no_responders\":true");

    @Test
    void shouldIntroduceItselfFirst() {
        try (GatewayPeer peer = GatewayPeer.open(server, "GB")) {
            JsonNode info = peer.info();

            assertThat(info.path("gateway").asString()).isEqualTo("GA");
            assertThat(info.path("gateway_url").asString()).isEqualTo("127.0.0.1:" + server.gatewayPort());
            assertThat(info.path("gateway_urls").get(0).asString()).isEqualTo("127.0.0.1:" + server.gatewayPort());
            assertThat(info.path("gateway_nrp").asBoolean()).isTrue();
            assertThat(info.path("gateway_iom").asBoolean()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', textBlock = """
            PING                          | Authorization Violation
            RS+ AC foo                    | Authorization Violation
            CONNECT {"name":"x"}          | attempted to connect to gateway port
            """, delimiter = '|')
    void shouldTurnAwayOthers(String first, String error) {
        try (GatewayPeer peer = GatewayPeer.open(server, "GB")) {
            peer.send(first + "\r\n");

            assertThat(peer.readUntilClosed()).isEqualTo("-ERR '" + error + "'\r\n");
        }
    }

    @Test
    void shouldSayWhatItsClusterWants() {
        client.send("SUB foo 1\r\nSUB foo 2\r\nSUB q g 3\r\nSUB q g 4\r\n").expectSilenceUntilPong();
        try (GatewayPeer peer = GatewayPeer.join(server, "GB")) {
            List<String> lines = peer.wanted();
            assertThat(lines).contains("RS+ AC foo", "RS+ AC q g 1");
            assertThat(lines.stream().filter(line -> line.contains("\"gateway_cmd\":2")))
                    .anyMatch(line -> line.contains("\"gateway_cmd_payload\":\"QUM=\""));
            assertThat(lines.stream().filter(line -> line.contains("\"gateway_cmd\":3")))
                    .anyMatch(line -> line.contains("\"gateway_cmd_payload\":\"QUM=\""));

            client.send("SUB bar 5\r\nUNSUB 1\r\nUNSUB 3\r\n").expectSilenceUntilPong();
            assertThat(peer.wanted()).containsExactly("RS+ AC bar");
            client.send("UNSUB 2\r\nUNSUB 4\r\n").expectSilenceUntilPong();
            assertThat(peer.wanted()).containsExactly("RS- AC foo", "RS- AC q g");
        }
    }

    @Test
    void shouldSendOnlyWhatTheOtherClusterWants() {
        try (GatewayPeer peer = GatewayPeer.join(server, "GB")) {
            peer.want("RS+ AC foo.*\r\nRS+ AC q g 1\r\nRS+ AD other\r\n");

            client.send("PUB foo.a 2\r\nhi\r\nPUB foo.b reply 2\r\nhi\r\nPUB other 1\r\nx\r\nPUB q 1\r\nx\r\n"
                            + "HPUB foo.c 18 22\r\nNATS/1.0\r\nA: b\r\n\r\nbody\r\n")
                    .expectSilenceUntilPong();

            assertThat(peer.messages())
                    .containsExactly(
                            "RMSG AC foo.a 2",
                            "hi",
                            "RMSG AC foo.b reply 2",
                            "hi",
                            "RMSG AC q | g 1",
                            "x",
                            "HMSG AC foo.c 18 22",
                            "NATS/1.0",
                            "A: b",
                            "",
                            "body");
        }
    }

    @Test
    void shouldServeQueueGroupsAtHomeFirst() {
        client.send("SUB q g 1\r\n").expectSilenceUntilPong();
        try (GatewayPeer peer = GatewayPeer.join(server, "GB")) {
            peer.want("RS+ AC q g 1\r\nRS+ AC q\r\n");

            client.send("PUB q 1\r\nx\r\n").expect("MSG q 1 1\r\nx\r\n");

            assertThat(peer.messages()).containsExactly("RMSG AC q 1", "x");
        }
    }

    @ParameterizedTest
    @CsvSource({"GB, GC", "GC, GB"})
    void shouldServeQueueGroupsInTheNearestClusterWithAMember(String nearName, String farName) {
        assumeTrue(server.hasManualClock());
        try (GatewayPeer far = GatewayPeer.join(server, farName);
                GatewayPeer near = GatewayPeer.join(server, nearName)) {
            far.want("RS+ AC q g 1\r\n");
            near.want("RS+ AC q g 1\r\n");
            server.advance(Duration.ofMillis(1200)); // the next PING is due
            far.awaitPing();
            near.awaitPing();
            server.advance(Duration.ofMillis(10));
            near.pong();
            server.advance(Duration.ofMillis(90));
            far.pong();

            client.send("PUB q 1\r\nx\r\n".repeat(20)).expectSilenceUntilPong();
            assertThat(near.messages()).filteredOn("RMSG AC q | g 1"::equals).hasSize(20);
            assertThat(far.messages()).isEmpty();

            near.want("RS- AC q g\r\n");
            client.send("PUB q 1\r\ny\r\n").expectSilenceUntilPong();
            assertThat(far.messages()).containsExactly("RMSG AC q | g 1", "y");
            assertThat(near.messages()).isEmpty();
        }
    }

    @Test
    void shouldDeliverMessagesOfTheOtherCluster() {
        client.send("SUB foo.> 1\r\nSUB q g 2\r\n").expectSilenceUntilPong();
        try (GatewayPeer peer = GatewayPeer.join(server, "GB")) {
            peer.send(
                    "RMSG AC foo.a 2\r\nhi\r\nRMSG AC foo.b reply 2\r\nhi\r\nRMSG AC q | g 1\r\nx\r\nRMSG AC q 1\r\ny\r\n");

            client.expect("MSG foo.a 1 2\r\nhi\r\nMSG foo.b 1 reply 2\r\nhi\r\nMSG q 2 1\r\nx\r\n");
        }
        client.expectSilenceUntilPong();
    }

    @Test
    void shouldNameItselfInRepliesThatTheOtherClusterMayNotKnowYet() {
        try (GatewayPeer peer = GatewayPeer.join(server, "GB")) {
            peer.want("RS+ AC svc\r\n");

            client.send("SUB _INBOX.abc.* 9\r\nPUB svc _INBOX.abc.1 1\r\n?\r\n").expectSilenceUntilPong();

            String request = peer.messages().get(0);
            assertThat(request).matches("RMSG AC svc _GR_\\.\\w{6}\\.\\w{6}\\._INBOX\\.abc\\.1 1");
            peer.send("RMSG AC " + request.split(" ")[3] + " 2\r\nok\r\n");
            client.expect("MSG _INBOX.abc.1 9 2\r\nok\r\n");
        }
    }

    @Test
    void shouldReplyToTheClusterThatHasAsked() {
        client.send("SUB svc 1\r\n").expectSilenceUntilPong();
        try (GatewayPeer peer = GatewayPeer.join(server, "GB")) {
            peer.messages();
            // the names of the cluster GB and of a server
            String mapped = "_GR_." + shortName("GB") + ".abcdef._INBOX.x.1";
            peer.send("RMSG AC svc " + mapped + " 1\r\n?\r\n");
            client.expect("MSG svc 1 _INBOX.x.1 1\r\n?\r\n");

            client.send("PUB _INBOX.x.1 2\r\nok\r\n").expectSilenceUntilPong();

            assertThat(peer.messages()).containsExactly("RMSG AC " + mapped + " 2", "ok");
        }
    }

    private static String shortName(String cluster) {
        return dev.natsbroker.broker.cluster.Hashes.shortName(cluster, 6);
    }

    @Test
    void shouldTellClustersOfEachOther() {
        try (GatewayPeer first = GatewayPeer.join(server, "GB");
                GatewayPeer second = GatewayPeer.join(server, "GC")) {
            assertThat(second.wanted())
                    .anyMatch(line -> line.contains("\"gateway\":\"GB\"") && line.contains("\"gateway_cmd\":1"));
            assertThat(first.wanted()).isNotNull();
        }
    }

    @Test
    void shouldEndAConnectionThatWantsSomethingOnTheWrongWay() {
        try (GatewayPeer peer = GatewayPeer.join(server, "GB")) {
            peer.wanted();
            peer.send("RS+ AC foo\r\n");

            assertThat(peer.readUntilClosed()).doesNotContain("-ERR");
        }
    }
}
