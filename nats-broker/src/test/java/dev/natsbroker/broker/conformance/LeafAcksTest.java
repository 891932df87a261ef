package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leaf node reaches the hub's consumers and streams only as far as its permissions go, whichever field of a message names them. */
class LeafAcksTest {
    private static final String OF_LEAF = "$JS.ACK.EDGE.c.1.1.1.1.0";
    private static final String CONF = """
            jetstream { store_dir: '%s', domain: hub }
            feature_flags { js_ack_fc_v2: %s }
            leafnodes { listen: "127.0.0.1:-1", %s }
            accounts {
              A { jetstream: on, imports: [{service: {account: B, subject: echo}}], users: [
                {user: a, password: p}
                {user: site, password: p, permissions: {%s}}
              ] }
              B { exports: [{service: echo}], users: [{user: b, password: p}] }
            }
            no_auth_user: a
            """;

    private final List<String> log = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    @AutoClose
    private final ScriptedHub hub = new ScriptedHub();

    @AutoClose
    private EmbeddedServer server;

    @AutoClose
    private JetStreamWire js;

    /** The ack subject of the first of two jobs. */
    private String ack = "";

    private void start(String permissions) {
        start(permissions, false, "");
    }

    private void start(String permissions, boolean isLongFormat, String remote) {
        server = EmbeddedServer.start(CONF.formatted(folder, isLongFormat, remote, permissions), new ServerLog() {
            @Override
            public void write(Level level, String text) {
                log.add(text);
            }

            @Override
            public boolean isEnabled(Level level) {
                return true;
            }
        });
        js = new JetStreamWire(server);
        js.stream("JOBS", "'storage':'memory','retention':'workqueue'");
        js.publish("JOBS.a", "first");
        js.publish("JOBS.b", "second");
        js.consumer("JOBS", "c", "'ack_policy':'explicit'");
        ack = js.fetch("JOBS", "c").reply();
    }

    private Door.Visitor site() {
        return Door.LEAF_NODE.enter(server, "site");
    }

    private int unacknowledged() {
        return js.info("JOBS", "c").path("num_ack_pending").asInt();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | subscribe: up
            true  | publish: {deny: other}
            false | publish: ["up", "$JS.ACK.JOBS.c.>"]
            true  | publish: ["up", "$JS.ACK.*.*.JOBS.c.>"]
            """)
    void shouldTakeAnAckThatIsAllowed(boolean isLongFormat, String permissions) {
        start(permissions, isLongFormat, "");

        try (Door.Visitor leaf = site()) {
            int confirmation = js.listen("_INBOX.done");
            leaf.publish(ack + " _INBOX.done", "+ACK");
            js.next(confirmation);
        }

        assertThat(unacknowledged()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "false, '', +ACK, $JS.ACK.JOBS.c.>",
        "false, '', +TERM, $JS.ACK.JOBS.c.>",
        "false, '', +NXT, $JS.ACK.JOBS.c.>",
        "false, _GR_.aaaaaa.bbbbbb., +ACK, $JS.ACK.JOBS.c.>",
        "true, '', +NXT, $JS.ACK.*.*.JOBS.c.>"
    })
    void shouldDropAnAckOutsideTheAllowListAndSayWhatToAllow(
            boolean isLongFormat, String prefix, String verb, String entry) {
        start("publish: [up, '$JS.ACK.OTHER.>']", isLongFormat, "");

        try (Door.Visitor leaf = site()) {
            int up = js.listen("up");
            leaf.subscribe("_INBOX.site");
            leaf.publish(prefix + ack + " _INBOX.site", verb);
            leaf.publish("up", "still connected");

            assertThat(js.next(up).payload()).isEqualTo("still connected");
            assertThat(unacknowledged()).isOne();
            assertThat(leaf.hasGot("second")).isFalse();
        }
        assertThat(log).anyMatch(line -> line.contains("Publish Violation") && line.contains("allow \"" + entry + '"'));
    }

    @ParameterizedTest
    @CsvSource({"'', true", "$JS.ACK.JOBS.>, true", "down, false"})
    void shouldHoldAHubToWhatItHasAnnounced(String allowed, boolean isTaken) {
        start("", false, hub.remote("account: A"));

        try (LeafPeer peer = hub.admit(allowed.isEmpty() ? "" : ",\"import\":{\"allow\":[\"" + allowed + "\"]}")) {
            peer.send("LMSG " + ack + " 4\r\n+ACK\r\n").sync();
        }

        assertThat(unacknowledged()).isEqualTo(isTaken ? 0 : 1);
    }

    @Test
    void shouldSayOnTheLeafNodeWhatTheHubMustAllow() {
        start("", false, hub.remote("account: A"));

        try (LeafPeer peer = hub.admit(",\"export\":{\"allow\":[\"up\"],\"deny\":[\"$JS.ACK.CLOSED.>\"]}")) {
            peer.send("LS+ $JS.ACK.*.c.>\r\n").sync();
            js.post(ack, "+ACK");
            js.post("$JS.ACK.CLOSED.c.1.1.1.1.0", "+ACK");
            js.post("$JS.ACK.ORDERS.c.1.1.1.1.0", "+ACK");

            assertThat(unacknowledged()).isZero();
            assertThat(peer.linesUntilPong()).doesNotContain("+ACK");
        }
        assertThat(log)
                .filteredOn(line -> line.contains("Violation"))
                .singleElement()
                .asString()
                .contains("allow \"$JS.ACK.ORDERS.c.>\"");
    }

    // ---- allow_responses ----

    @Test
    void shouldLetAResponderAcknowledgeWhatWasDeliveredToIt() {
        start("allow_responses: true");
        js.stream("NEWS", "'storage':'memory'");
        js.publish("NEWS.a", "news");

        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"site\",\"pass\":\"p\"")) {
            leaf.send("LS+ pushed\r\n").sync();
            js.consumer("NEWS", "c", "'ack_policy':'explicit','deliver_subject':'pushed'");
            String reply = leaf.readUntil("news").replaceAll("(?s).* (\\S+)@NEWS.a.*", "$1");
            leaf.send("LMSG " + reply + " 4\r\n+ACK\r\nLMSG " + ack + " 4\r\n+ACK\r\n")
                    .sync();
        }

        assertThat(js.info("NEWS", "c").path("num_ack_pending").asInt()).isZero();
        assertThat(unacknowledged()).isOne();
    }

    @Test
    void shouldLetAResponderAcknowledgeWhatAnotherLeafNodeHasDelivered() {
        start("allow_responses: true");

        try (Door.Visitor origin = Door.LEAF_NODE.enter(server, "a");
                Door.Visitor leaf = site()) {
            origin.subscribe("$JS.ACK.EDGE.c.>");
            leaf.subscribe("pushed");
            origin.publish("pushed " + OF_LEAF, "job");
            leaf.publish(OF_LEAF, "+ACK");

            assertThat(origin.hasGot("+ACK")).isTrue();
        }
    }

    @Test
    void shouldNotLetALeafNodeSendItselfAPermitForAnAck() {
        start("publish: up, allow_responses: true");

        try (Door.Visitor first = site();
                Door.Visitor second = site()) {
            second.subscribe("up");
            first.publish("up " + ack, "request");
            assertThat(second.hasGot("request")).isTrue();
            second.publish(ack, "+ACK");
        }

        assertThat(unacknowledged()).isOne();
    }

    // ---- ack subjects as reply subjects ----

    @ParameterizedTest
    @ValueSource(strings = {"JOBS.c", "$JS.hub.API.INFO", "$JS.hub.API.CONSUMER.MSG.NEXT.JOBS.c"})
    void shouldNotAnswerToAnAckSubject(String subject) {
        start("publish: '" + subject + "'");

        try (Door.Visitor leaf = site()) {
            leaf.publish(subject + ' ' + ack, "");
        }

        assertThat(js.info("JOBS", "c").path("ack_floor").path("stream_seq").asInt())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({"echo, false, true", "'echo, \"$JS.ACK.JOBS.>\"', true, true", "echo, true, false"})
    void shouldNotLetAnImportedServiceAcknowledgeForALeafNode(String allowed, boolean isOfHub, boolean isAsked) {
        start("publish: [" + allowed + "]");

        try (Door.Visitor service = Door.CLIENT.enter(server, "b");
                Door.Visitor leaf = site()) {
            service.subscribe("echo");
            leaf.publish("echo " + (isOfHub ? ack : OF_LEAF), "request");

            assertThat(service.hasGot("request")).isEqualTo(isAsked);
        }
    }

    // ---- the subject that a delivery carries ----

    @ParameterizedTest
    @CsvSource({"JOBS.c, 3", "elsewhere, 3", "JOBS.secret, 2"})
    void shouldStoreADeliveryOnlyUnderASubjectThatIsAllowed(String carried, int stored) {
        start("publish: ['JOBS.in', 'JOBS.c']");

        try (Door.Visitor leaf = site()) {
            leaf.publish("JOBS.in " + OF_LEAF + '@' + carried, "delivery");
        }

        assertThat(js.state("JOBS").path("messages").asInt()).isEqualTo(stored);
    }

    @Test
    void shouldPassADeliveryToSubscribersUnderAnySubject() {
        start("publish: up");
        int up = js.listen("up");

        try (Door.Visitor leaf = site()) {
            leaf.publish("up " + OF_LEAF + "@JOBS.secret", "delivery");
        }

        assertThat(js.next(up).subject()).isEqualTo("JOBS.secret");
    }

    @Test
    void shouldNotTakeTheCarriedSubjectForAnAck() {
        start("publish: ['$JS.ACK.*.*.OTHER.>', 'up.>']", true, "");
        String allowed = ack.replace("JOBS", "OTHER");

        try (Door.Visitor leaf = site()) {
            leaf.publish(allowed + ' ' + OF_LEAF + '@' + ack, "+ACK");
            leaf.publish(allowed + ' ' + OF_LEAF + '@' + ack.replace("$JS", "up"), "+ACK");
        }

        assertThat(unacknowledged()).isOne();
        assertThat(log).anyMatch(line -> line.contains("Publish Violation") && line.contains(ack));
    }

    @Test
    void shouldNotTakeTheCarriedSubjectForARequest() {
        start("publish: '$JS.API.INFO'");

        try (Door.Visitor leaf = site()) {
            leaf.publish("$JS.API.INFO " + OF_LEAF + "@$JS.API.STREAM.PURGE.JOBS", "");
        }

        assertThat(js.api("INFO", "")).contains("\"streams\":1");
        assertThat(js.state("JOBS").path("messages").asInt()).isEqualTo(2);
    }
}
