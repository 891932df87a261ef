package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.TraceClient.DISABLED;
import static dev.natsbroker.broker.conformance.TraceClient.ONLY;
import static dev.natsbroker.broker.conformance.TraceClient.TRACED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Traced messages on their way from one server to another: the same as nats-server 2.15.1. */
class TraceHopsTest {
    private static final String ACCOUNTS = """
        accounts {
          AC {
            users: [{ user: a, password: p }, { user: d, password: p, permissions { publish { deny: reports } } }]
            imports: [{ service: { account: AD, subject: help } }]
          }
          AD { exports: [{ service: help, allow_trace: true }] }
        }
        """;
    private static final String CLUSTER = "cluster { name: C1, listen: \"127.0.0.1:-1\" }";
    private static final String LEAF_NODES = "leafnodes { listen: \"127.0.0.1:-1\" }";

    @AutoClose
    private TestServer server;

    @AutoClose
    private TraceClient reports;

    @AutoClose
    private TraceClient client;

    private void start(String... ports) {
        server = TestServer.start(ACCOUNTS, String.join("\n", ports));
        reports = new TraceClient(server, "a", "reports");
        client = new TraceClient(server, "a", "here");
    }

    private LeafPeer leafNode(String user, int level) {
        return LeafPeer.join(server, "L", ",\"user\":\"" + user + "\",\"pass\":\"p\",\"protocol\":" + level)
                .send("LS+ there\r\n")
                .sync();
    }

    @Test
    void shouldNumberTheHopOverARoute() {
        start(CLUSTER);
        try (RoutePeer peer =
                RoutePeer.join(server, "B").send("RS+ AC there\r\n").sync()) {
            client.publish("there", TRACED, ONLY);

            JsonNode report = reports.report();
            assertThat(report.path("hops").asInt()).isEqualTo(1);
            assertThat(report.at("/server/cluster").asString()).isEqualTo("C1");
            assertThat(TraceClient.events(report)).endsWith("eg kind=1 name=B hop=1");
            assertThat(peer.linesUntilPong()).containsSequence(TRACED, ONLY, "Nats-Trace-Hop: 1");
            assertThat(peer.info().path("proto").asInt()).isEqualTo(3);
        }
    }

    @Test
    void shouldGoOnFromARouteToALeafNode() {
        start(CLUSTER, LEAF_NODES);
        try (RoutePeer peer = RoutePeer.join(server, "B");
                LeafPeer leaf = leafNode("a", 3)) {
            peer.send("HMSG AC there" + TraceClient.body(TRACED, "Nats-Trace-Hop: 2"))
                    .sync();

            assertThat(reports.events())
                    .containsExactly("in kind=1 name=B acc=AC subj=there", "eg kind=4 name=L hop=2.1");
            assertThat(leaf.linesUntilPong()).contains("Nats-Trace-Hop: 2.1").doesNotContain("Nats-Trace-Hop: 2");
            assertThat(leaf.info().path("proto").asInt()).isEqualTo(3);
        }
    }

    @Test
    void shouldTraceBothWaysOverAGateway() {
        start("gateway { name: GA, listen: \"127.0.0.1:-1\" }");
        try (GatewayPeer peer = GatewayPeer.join(server, "GB").want("RS+ AC there\r\n")) {
            client.publish("there", TRACED);
            assertThat(reports.events()).endsWith("eg kind=2 name=SGB hop=1");

            peer.send("HMSG AC here" + TraceClient.body(TRACED, ONLY));
            assertThat(reports.events())
                    .containsExactly("in kind=2 name=SGB acc=AC subj=here", "eg kind=0 name=a sub=here");
            assertThat(client.received()).isEmpty();
            assertThat(peer.info().path("proto").asInt()).isEqualTo(3);
        }
    }

    @Test
    void shouldKeepWhatIsOnlyTracedFromAnOlderServer() {
        start(LEAF_NODES);
        try (LeafPeer leaf = leafNode("a", 2)) {
            client.publish("there", TRACED, ONLY);
            client.publish("there", TRACED);

            assertThat(reports.next()).contains("Not delivered because remote does not support message tracing");
            assertThat(reports.next())
                    .contains(
                            "Message delivered but remote does not support message tracing so no trace event generated from there");
            assertThat(leaf.linesUntilPong()).containsOnlyOnce(TRACED).doesNotContain(ONLY);
        }
    }

    @Test
    void shouldNotReportWhereALeafNodeMayNotPublish() {
        assumeFalse(TestServer.isReference());
        start(LEAF_NODES);
        try (LeafPeer leaf = leafNode("d", 3)) {
            leaf.send("HMSG here" + TraceClient.body(TRACED, ONLY) + "HMSG here" + TraceClient.body(TRACED))
                    .sync();

            assertThat(client.next()).contains(DISABLED).doesNotContain(ONLY);
            client.publish("last", TRACED);
            assertThat(reports.events()).containsExactly("in kind=0 name=a acc=AC subj=last");
        }
    }

    @Test
    void shouldBringBackWhatOtherServersReportInTheAccountOfAService() {
        start(CLUSTER);
        try (RoutePeer peer =
                RoutePeer.join(server, "B").send("RS+ AD help\r\n").sync()) {
            client.publish("help", TRACED);
            assertThat(reports.events()).endsWith("si acc=AD from=help to=help", "eg kind=1 name=B hop=1");
            String wayBack = peer.linesUntilPong().stream()
                    .filter(line -> line.startsWith("Nats-Trace-Dest: "))
                    .findFirst()
                    .orElseThrow()
                    .split(" ", -1)[1];

            peer.send("RMSG AD " + wayBack + " 1\r\n1\r\nRMSG AD " + wayBack + " 1\r\n2\r\n");

            assertThat(List.of(reports.next(), reports.next())).containsExactly("1", "2");
        }
    }
}
