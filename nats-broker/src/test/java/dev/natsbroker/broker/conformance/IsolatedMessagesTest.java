package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An isolated leaf node gets no message of another leaf node, and is never chosen for one. */
class IsolatedMessagesTest {
    private static final String ISOLATED = ",\"isolate\":true";
    private static final String WITH_ORIGINS = ",\"lnoc\":true,\"lnocu\":true";
    private static final String WITH_MARKS = WITH_ORIGINS + ",\"jvm_marks_isolation\":true,\"counts_retries\":true";
    private static final String OF_B = ",\"user\":\"b\",\"pass\":\"p\"";
    private static final int MESSAGES = 40;

    @AutoClose
    private final ScriptedHub hub = new ScriptedHub();

    @AutoClose
    private TestServer server;

    private void start(String ofLeafNodes) {
        server = EmbeddedServer.start("""
                cluster { name: %s, listen: "127.0.0.1:-1", pool_size: -1 }
                leafnodes { listen: "127.0.0.1:-1", %s }
                accounts {
                  A { users: [{ user: a, password: p }], exports: [{ stream: "news" }], imports: [{ service: { account: B, subject: svc } }] }
                  B { users: [{ user: b, password: p }], exports: [{ service: svc }], imports: [{ stream: { account: A, subject: "news" } }] }
                }
                no_auth_user: a
                """.formatted(RoutePeer.CLUSTER, ofLeafNodes));
    }

    private LeafPeer leaf(String name, String fields, String... interest) {
        LeafPeer leaf = LeafPeer.join(server, name, fields);
        List.of(interest).forEach(each -> leaf.send("LS+ " + each + "\r\n"));
        return leaf.sync();
    }

    private static long count(List<String> lines, String payload) {
        return lines.stream().filter(payload::equals).count();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''            | ''                                | true
            isolate: true | ''                                | false
            ''            | ',"isolate":true'                 | false
            isolate: true | ',"is_hub":true'                  | false
            ''            | ',"user":"b","pass":"p"'          | true
            isolate: true | ',"user":"b","pass":"p"'          | false
            """)
    void shouldDeliverOnlyWhatTheHubsClientsPublish(String ofHub, String fields, boolean isShared) {
        start(ofHub);
        try (LeafPeer sender = leaf("S", "");
                LeafPeer plain = leaf("P", fields, "news");
                LeafPeer member = leaf("M", fields, "news q 1");
                RawClient client = server.connect()) {
            sender.send("LMSG news | q 4\r\nleaf\r\n").sync();
            client.send("PUB news 3\r\nhub\r\n").expectSilenceUntilPong();

            for (LeafPeer each : List.of(plain, member)) {
                List<String> lines = each.linesUntilPong();
                assertThat(count(lines, "hub")).isOne();
                assertThat(count(lines, "leaf")).isEqualTo(isShared ? 1 : 0);
            }
        }
    }

    @Test
    void shouldKeepAMessageFromTheOnlySubscriber() {
        start("isolate: true");
        try (LeafPeer sender = leaf("S", "");
                LeafPeer other = leaf("P", "", "sales")) {
            sender.send("LMSG sales 4\r\nleaf\r\n").sync();

            other.expectUntilPong();
        }
    }

    @Test
    void shouldKeepTheMessagesOfLeafNodesFromAnIsolatedRemote() {
        start(hub.remote("account: A, isolate: true"));
        try (LeafPeer remote = hub.admit("").send("LS+ sales\r\n").sync();
                LeafPeer sender = leaf("S", "");
                RawClient client = server.connect()) {
            sender.send("LMSG sales 4\r\nleaf\r\n").sync();
            client.send("PUB sales 3\r\nown\r\n").expectSilenceUntilPong();

            assertThat(remote.linesUntilPong()).contains("own").doesNotContain("leaf");
        }
    }

    @Test
    void shouldPassRequestsAndResponsesThroughAServiceImport() {
        start("isolate: true");
        try (LeafPeer requester = leaf("S", "", "inbox");
                LeafPeer service = leaf("P", OF_B, "svc")) {
            requester.send("LMSG svc inbox 7\r\nrequest\r\n");
            String reply = service.readUntil("request").replaceAll("(?s).*MSG svc (\\S+) .*", "$1");
            service.send("LMSG " + reply + " 8\r\nresponse\r\n").sync();

            assertThat(requester.linesUntilPong()).contains("response");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"far", "_"})
    void shouldKeepWhatComesOverARoute(String origin) {
        start("");
        try (RoutePeer route = RoutePeer.join(server, "R", WITH_ORIGINS);
                LeafPeer isolated = leaf("I", ISOLATED, "sales", "sales q 1000");
                LeafPeer open = leaf("O", "", "sales q 1")) {
            route.send(("LMSG " + origin + " A sales | q 0 4\r\nleaf\r\n").repeat(MESSAGES))
                    .send("RMSG A sales 3\r\nhub\r\n")
                    .sync();

            assertThat(isolated.linesUntilPong()).contains("hub").doesNotContain("leaf");
            assertThat(count(open.linesUntilPong(), "leaf")).isEqualTo(MESSAGES);
        }
    }

    @Test
    void shouldAskRoutesToNameLeafNodesWithoutACluster() {
        start("");
        try (RoutePeer route = RoutePeer.open(server)) {
            assertThat(route.info().path("ln").asBoolean()).isTrue();
        }
    }

    @Test
    void shouldNotTakeLeafNodesWithoutAClusterForOneCluster() {
        start("");
        try (RoutePeer first = RoutePeer.join(server, "R", WITH_ORIGINS);
                RoutePeer second = RoutePeer.join(server, "S", WITH_ORIGINS)) {
            second.send("LS+ _ A work q 1\r\n").sync();

            first.send("LMSG _ A work | q 0 4\r\nleaf\r\n").sync();

            assertThat(second.linesUntilPong()).contains("leaf");
        }
    }

    @Test
    void shouldReserveTheOriginOfLeafNodesWithoutACluster() {
        start("");
        leaf("_a", "").close();

        try (LeafPeer leaf = LeafPeer.open(server).sendConnect("_", "")) {
            assertThat(leaf.readUntilClosed()).isEqualTo("-ERR 'cluster name is reserved'\r\n");
        }
    }

    @Test
    void shouldMarkIsolatedSubscribersOnlyForServersThatKnowTheMark() {
        start("");
        try (RoutePeer knowing = RoutePeer.join(server, "R", WITH_MARKS);
                RoutePeer older = RoutePeer.join(server, "S", WITH_ORIGINS);
                LeafPeer open = leaf("O", ",\"cluster\":\"site\"", "work q 2");
                LeafPeer isolated = leaf("I", ",\"cluster\":\"site\"" + ISOLATED, "work q 3")) {
            assertThat(knowing.linesUntilPong())
                    .filteredOn(line -> line.contains("work"))
                    .containsExactly("LS+ site A work q 2", "LS+ \1site A work q 3");
            assertThat(older.linesUntilPong())
                    .filteredOn(line -> line.contains("work"))
                    .containsExactly("LS+ site A work q 2", "LS+ site A work q 5");
            open.expectUntilPong();
            isolated.expectUntilPong();
        }
    }

    @Test
    void shouldMarkAnIsolatedSubscriberInTheAccountThatItImportsFrom() {
        start("");
        try (RoutePeer route = RoutePeer.join(server, "R", WITH_MARKS);
                LeafPeer isolated = leaf("I", OF_B + ISOLATED, "news q 3")) {
            assertThat(route.linesUntilPong()).contains("LS+ \1I A news q 3");
            isolated.sync();
        }
    }

    @Test
    void shouldNotChooseAServerForItsIsolatedMembers() {
        start("");
        try (RoutePeer ofIsolated = RoutePeer.join(server, "R", WITH_MARKS);
                RoutePeer ofOpen = RoutePeer.join(server, "S", WITH_MARKS);
                LeafPeer sender = leaf("L", "");
                RawClient client = server.connect()) {
            ofIsolated.send("LS+ \1far A work q 1000\r\n").sync();
            client.send("PUB work 3\r\nhub\r\n").expectSilenceUntilPong();
            ofOpen.send("LS+ near A work q 1\r\n").sync();

            sender.send("LMSG work | q 4\r\nleaf\r\n".repeat(MESSAGES)).sync();

            assertThat(ofIsolated.linesUntilPong()).contains("hub").doesNotContain("leaf");
            assertThat(count(ofOpen.linesUntilPong(), "leaf")).isEqualTo(MESSAGES);
        }
    }

    @Test
    void shouldPassOnWhatAnOlderServerHasSentForAnIsolatedMember() {
        start("isolate: true");
        try (RoutePeer older = RoutePeer.join(server, "R", WITH_ORIGINS);
                RoutePeer ofClient = RoutePeer.join(server, "S", WITH_MARKS);
                LeafPeer isolated = leaf("I", "", "work q 1")) {
            ofClient.send("RS+ A work q 1\r\n").sync();

            older.send("LMSG far A work | q 0 4\r\nleaf\r\n").sync();

            assertThat(isolated.linesUntilPong()).doesNotContain("leaf");
            assertThat(ofClient.linesUntilPong()).contains("leaf");
        }
    }

    @Test
    void shouldNotOfferIsolatedMembersToOtherLeafNodes() {
        start("");
        try (RoutePeer route = RoutePeer.join(server, "R", WITH_MARKS);
                LeafPeer open = leaf("O", "");
                LeafPeer isolated = leaf("I", ISOLATED, "work q 3")) {
            route.send("LS+ \1far A work q 5\r\nLS+ near A work q 1\r\n").sync();

            open.expectUntilPong("LS+ work q 1");
            isolated.expectUntilPong();
        }
    }
}
