package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static dev.natsbroker.broker.mqtt.durability.PacketFlows.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.ReferenceServer;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.session.AccountSessions;
import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Devices on leaf nodes, whose state is in the hub's JetStream or in their own. */
@Tag("full")
class MqttLeafNodeTest {

    private static final String LEAF_PORT = "leafnodes { listen: '127.0.0.1:-1' }";

    private final Deque<RestartableServer> servers = new ArrayDeque<>();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        servers.forEach(RestartableServer::close);
    }

    @Test
    void shouldKeepSessionsInTheDomainOfTheHub() {
        RestartableServer hub = hub();

        assertSessionMovesBetweenLeafNodes(hub.broker().leafNodeUri().getPort());

        assertJobsReachAWorker(servers.element());
        hub.resumeSession("device");
    }

    @Test
    @Tag("reference")
    @EnabledIfSystemProperty(named = "test.nats-server", matches = ".+")
    void shouldKeepSessionsInANatsServer() {
        try (ReferenceServer hub =
                ReferenceServer.start("jetstream { domain: hub, store_dir: '" + folder + "' }\n" + LEAF_PORT)) {
            assertSessionMovesBetweenLeafNodes(hub.leafNodePort());
            assertJobsReachAWorker(servers.element());
            stop();
        }
    }

    @Test
    @Tag("reference")
    @EnabledIfSystemProperty(named = "test.nats-server", matches = ".+")
    void shouldLeaveTheCleanSessionsOfARunningNatsServerAlone() {
        String conf = "server_name: H, mqtt { listen: '127.0.0.1:-1' }, jetstream { domain: hub, store_dir: '%s' }, %s";
        try (ReferenceServer hub = ReferenceServer.start(conf.formatted(folder, LEAF_PORT));
                MqttTestClient atHub = MqttTestClient.connected(hub.mqttPort(), V3, clean("device"));
                RestartableServer leaf = RestartableServer.onManualClock(1)
                        .jetStream("enabled: false")
                        .mqtt("js_domain: hub")) {
            atHub.subscribe("a", 1);
            join(leaf, hub.leafNodePort());
            leaf.publish("a", 1, "1");

            for (int sweep = 0; sweep < 8; sweep++) {
                leaf.advance(AccountSessions.SWEEP_INTERVAL);
                awaitRoundTrip(leaf);
            }

            leaf.publish("a", 1, "2");
            assertThat(take(atHub, 2)).containsExactly("1", "2");
        }
    }

    private static void assertJobsReachAWorker(RestartableServer leaf) {
        MqttTestClient worker = leaf.subscriber("worker", "$share/g/jobs", 1);
        leaf.publish("jobs", 1, "1", "2");
        assertThat(take(worker, 2)).containsExactly("1", "2");
    }

    private void assertSessionMovesBetweenLeafNodes(int hubPort) {
        RestartableServer one = leaf("one", hubPort, "enabled: false", "js_domain: hub");
        RestartableServer other = leaf("other", hubPort, "domain: other", "js_domain: hub");
        one.publish(message("state", "retained").qos(1).retain());
        MqttTestClient first = one.subscriber("device", "a/#", 2);
        other.publish("a/b", 2, "1");
        TestPacket unacknowledged = first.receive();

        MqttTestClient second = other.resumeSession("device");
        one.publish("a", 1, "2");

        assertThat(first.awaitClose()).extracting(TestPacket::code).containsExactly(0x8e);
        PacketFlows.expectAgain(second, unacknowledged);
        assertThat(take(second, 1)).containsExactly("2");
        second.subscribe("state", 1);
        assertThat(take(second, 1)).containsExactly("retained");
        assertThat(other.api("INFO", "").path("streams").asInt()).isZero();
    }

    @Test
    void shouldKeepTheSessionsOfTwoDomainsApartAndPassMessagesOnce() {
        RestartableServer hub = hub();
        RestartableServer leaf = leaf("leaf", hub.broker().leafNodeUri().getPort(), "domain: edge", "");
        hub.subscriber("early", "x", 1);
        hub.publish("x", 1, "the sequences", "of the two domains", "differ");
        MqttTestClient atHub = hub.subscriber("device", "a", 2);
        MqttTestClient atLeaf = leaf.subscriber("device", "a", 2);
        awaitRoundTrip(leaf);

        for (int i = 0; i < 8; i++) {
            (i % 2 == 0 ? hub : leaf).publish("a", 1 + i / 4, "m" + i);
            assertThat(take(atHub, 1)).containsExactly("m" + i);
            assertThat(take(atLeaf, 1)).containsExactly("m" + i);
        }

        assertThat(leaf.messages("$MQTT_sess")).isOne();
        hub.close();
        leaf.publish("a", 1, "alone");
        assertThat(take(atLeaf, 1)).containsExactly("alone");
    }

    @Test
    void shouldPassAMessageOnceWhenTheHubAddsItsVerifiedSender() {
        RestartableServer hub = RestartableServer.inRealTime("hub", folder)
                .jetStream("domain: hub")
                .with(
                        LEAF_PORT
                                + "\naccounts { A { jetstream: enabled, verified_sender: [a], users: [{user: u}] } }\nno_auth_user: u");
        servers.push(hub.start());
        RestartableServer leaf = leaf("leaf", hub.broker().leafNodeUri().getPort(), "enabled: false", "js_domain: hub");
        MqttTestClient device = hub.subscriber("device", "a", 2);
        awaitRoundTrip(leaf);

        leaf.publish("a", 2, "1", "2", "3");

        assertThat(take(device, 3)).containsExactly("1", "2", "3");
    }

    @Test
    void shouldPassAnImportedMessageToADeviceOfALeafNode() {
        RestartableServer hub = RestartableServer.inRealTime("hub", folder)
                .jetStream("domain: hub")
                .with(LEAF_PORT + """

                accounts {
                  A { jetstream: enabled, users: [{user: a, password: a}], exports: [{stream: a}] }
                  B { jetstream: enabled, users: [{user: b}], imports: [{stream: {account: A, subject: a}}] }
                }
                no_auth_user: b
                """);
        servers.push(hub.start());
        RestartableServer leaf = leaf("leaf", hub.broker().leafNodeUri().getPort(), "domain: edge", "");
        MqttTestClient device = leaf.subscriber("device", "a", 1);
        awaitRoundTrip(leaf);

        hub.newSession(clean("exporter").login("a", "a"))
                .publish(message("a", "1").qos(1));

        assertThat(take(device, 1)).containsExactly("1");
    }

    @Test
    void shouldNotTakeTheRejectionOfAnotherDomainAsItsOwn() {
        RestartableServer hub = hub();
        RestartableServer leaf =
                leaf("leaf", hub.broker().leafNodeUri().getPort(), "domain: edge", "max_retained_messages: 1");
        leaf.publish(message("first", "fills the leaf node").qos(1).retain());
        awaitRoundTrip(leaf);

        for (int i = 0; i < 10; i++) {
            hub.publish(message("a/" + i, "kept").qos(1).retain());
        }

        assertThat(hub.messages("$MQTT_rmsgs")).isEqualTo(10);
        assertThat(leaf.messages("$MQTT_rmsgs")).isOne();
    }

    private RestartableServer hub() {
        servers.push(RestartableServer.inRealTime("hub", folder));
        return servers.element().jetStream("domain: hub").with(LEAF_PORT).start();
    }

    private RestartableServer leaf(String name, int hubPort, String jetStream, String mqtt) {
        RestartableServer leaf =
                RestartableServer.inRealTime(name, folder).jetStream(jetStream).mqtt(mqtt);
        servers.push(leaf);
        return join(leaf, hubPort);
    }

    private static RestartableServer join(RestartableServer leaf, int hubPort) {
        awaitRoundTrip(leaf.with("leafnodes { remotes: [{url: 'nats://127.0.0.1:" + hubPort + "'}] }")
                .start());
        return leaf;
    }

    /** After it, each side knows the subscriptions that the other had. */
    private static void awaitRoundTrip(RestartableServer leaf) {
        Await.success(() -> "a response of the hub", () -> leaf.request("$JS.hub.API.INFO", ""));
    }
}
