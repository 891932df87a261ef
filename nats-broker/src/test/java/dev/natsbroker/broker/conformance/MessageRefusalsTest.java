package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.monitoring.refusals.Counted.assertCounted;
import static dev.natsbroker.broker.refusal.RefusalCause.CLIENT_REPLACED;
import static dev.natsbroker.broker.refusal.RefusalCause.CONSOLE_DENIED;
import static dev.natsbroker.broker.refusal.RefusalCause.DELIVERY_DENIED;
import static dev.natsbroker.broker.refusal.RefusalCause.IMPORT_LOOP;
import static dev.natsbroker.broker.refusal.RefusalCause.INVALID_SUBJECT;
import static dev.natsbroker.broker.refusal.RefusalCause.MESSAGE_TOO_LARGE;
import static dev.natsbroker.broker.refusal.RefusalCause.MQTT_LIMIT;
import static dev.natsbroker.broker.refusal.RefusalCause.MQTT_MESSAGE_EXPIRED;
import static dev.natsbroker.broker.refusal.RefusalCause.MQTT_MESSAGE_UNFIT;
import static dev.natsbroker.broker.refusal.RefusalCause.MQTT_STORE_FAILED;
import static dev.natsbroker.broker.refusal.RefusalCause.NO_RESPONDERS;
import static dev.natsbroker.broker.refusal.RefusalCause.PUBLISH_DENIED;
import static dev.natsbroker.broker.refusal.RefusalCause.SLOW_CONSUMER;
import static dev.natsbroker.broker.refusal.RefusalCause.SUBSCRIPTION_DENIED;
import static dev.natsbroker.broker.refusal.RefusalCause.SUBSCRIPTION_LIMIT;
import static dev.natsbroker.broker.refusal.RefusalCause.TOO_LARGE_FOR_LINK;
import static dev.natsbroker.broker.refusal.RefusalCause.TRACE_DROPPED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.findings.Finding;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestProperty;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Publishes and subscriptions that are refused are counted, and become findings whose remedies work. */
@Tag("full")
class MessageRefusalsTest extends RefusalFixture {
    private static final String DENIED = "-ERR 'Permissions Violation for Publish to \"orders\"'\r\n";

    private long linesWith(String text) {
        return log.stream()
                .filter(line -> !line.startsWith("DEBUG") && line.contains(text))
                .count();
    }

    @Test
    void shouldNameTheClientWhosePublishesAreDenied() {
        start("", user("permissions { publish: {deny: orders} }"));
        RawClient client = client(USER, "\"name\":\"checkout\"");
        client.send("PUB orders 0\r\n\r\n".repeat(100)).expect(DENIED.repeat(100));

        Finding finding = expectFinding(assertCounted(refusals(), PUBLISH_DENIED), FindingKind.PERMISSION_DENIED);
        assertThat(finding.title()).endsWith("has dropped 100 messages for lack of permission");
        assertThat(finding.cause()).contains("\"checkout\" at 127.0.0.1 as \"$G/user:a\"", "Subject \"orders\"");

        server.reload(conf("", user("")));
        client.send("PUB orders 0\r\n\r\n").expectSilenceUntilPong();
        expectHealthyLater();
    }

    @Test
    void shouldThrottleTheLinesOfOneClientAndSayHowManyAreLeftOut() {
        startWithLog("", user("permissions { publish: {deny: orders} }"));
        client(USER).send("PUB orders 0\r\n\r\n".repeat(1000)).expect(DENIED.repeat(1000));
        client(USER, "\"name\":\"other\"").send("PUB orders 0\r\n\r\n").expect(DENIED);
        assertThat(linesWith("Publish Violation")).isEqualTo(11);

        Await.until("the summary", () -> {
            server.advance(Duration.ofMinutes(1));
            return linesWith("Left out 990 more lines on publish_denied") == 1;
        });
    }

    @Test
    void shouldCountASubscriptionThatAReloadRemoves() {
        start("", user(""));
        RawClient client = client(USER).send("SUB orders 1\r\n").expectSilenceUntilPong();
        server.reload(conf("", user("permissions { subscribe: {deny: orders} }")));

        assertThat(client.readLine()).startsWith("-ERR 'Permissions Violation for Subscription");
        expectFinding(assertCounted(refusals(), SUBSCRIPTION_DENIED), FindingKind.PERMISSION_DENIED);
    }

    @Test
    void shouldCountAConsumersMessageThatItsReceiverIsDenied() {
        start("", user("permissions { subscribe: {deny: S} }"));
        JetStreamWire wire = nats("a");
        createStream(wire, "");
        wire.consumer("S", "C", "");
        wire.publish("S", "secret");
        wire.pull("S", "C", "1");

        assertCounted(refusals(), DELIVERY_DENIED);
        assertThat(findingsOf("")).extracting(Finding::kind).contains(FindingKind.PERMISSION_DENIED);
    }

    @Test
    void shouldNotFindWhatAUserTriesInTheConsole() {
        start("", "console { port: -1 }", user("permissions { publish: {deny: orders} }"));
        int port = Objects.requireNonNull(server.broker().consoleUri()).getPort();
        String upgrade = WebSocketClient.upgrade(0, "Origin: http://localhost")
                .replace("GET / ", "GET /ws ")
                .replace("127.0.0.1:0", "localhost");
        WebSocketClient console = keep(WebSocketClient.send(port, upgrade));
        console.readInfo();
        console.sendConnect(USER).send("PUB orders 0\r\n\r\n").expect(DENIED);

        assertCounted(refusals(), CONSOLE_DENIED);
        expectHealthy();
    }

    @Test
    void shouldCountAnInvalidSubject() {
        start("");
        client().send("SUB a..b 1\r\n").expect("-ERR 'Invalid Subject'\r\n");

        expectFinding(assertCounted(refusals(), INVALID_SUBJECT), FindingKind.REQUESTS_REFUSED);
    }

    @Test
    void shouldCountSubscriptionsBeyondTheLimit() {
        start("", "max_subscriptions: 1");
        client().send("SUB a 1\r\nSUB b 2\r\n").expect("-ERR 'maximum subscriptions exceeded'\r\n");

        expectFinding(assertCounted(refusals(), SUBSCRIPTION_LIMIT), FindingKind.REQUESTS_REFUSED);
    }

    @Test
    void shouldCountAMessageBeyondMaxPayload() {
        start("", "max_payload: 1000");
        String message = "PUB a 1001\r\n" + "x".repeat(1001) + "\r\n";
        client().send(message).expect("-ERR 'Maximum Payload Violation'\r\n");
        expectFinding(assertCounted(refusals(), MESSAGE_TOO_LARGE), FindingKind.PAYLOAD_TOO_LARGE);

        server.reload(conf("", "max_payload: 2000"));
        client().send(message).expectSilenceUntilPong();
        expectHealthyLater();
    }

    @Test
    void shouldCountAMessageThatIsTooLargeForALeafNodeConnection() {
        server = keep(EmbeddedServer.start("max_payload: 1000\nleafnodes { listen: '127.0.0.1:-1' }"));
        keep(LeafPeer.join(server, "L", ",\"proto\":3"))
                .send("LMSG a 1001\r\n" + "!".repeat(1001) + "\r\n")
                .sync();

        expectFinding(assertCounted(refusals(), TOO_LARGE_FOR_LINK), FindingKind.PAYLOAD_TOO_LARGE);
    }

    @Test
    void shouldCountASlowConsumer() {
        start("", "max_pending: 2MB");
        RawClient slow = client();
        IntStream.range(0, 500).forEach(sid -> slow.send("SUB flood " + sid + "\r\n"));
        slow.expectSilenceUntilPong();
        client().send("PUB flood 100000\r\n" + "x".repeat(100_000) + "\r\n");

        assertCounted(refusals(), SLOW_CONSUMER);
    }

    @Test
    void shouldCountARequestThatCirclesBetweenAccounts() {
        start("", """
                accounts {
                  A { users: [{user: a, password: p}], mappings { back: out }
                      exports: [{service: back}], imports: [{service: {account: B, subject: in}, to: out}] }
                  B { mappings { in: onward }
                      exports: [{service: in}], imports: [{service: {account: A, subject: back}, to: onward}] }
                }""");
        client(USER).send("PUB out 0\r\n\r\n").expectSilenceUntilPong();

        expectFinding(assertCounted(refusals(), IMPORT_LOOP), FindingKind.MESSAGES_REFUSED);
    }

    @Test
    void shouldCountARequestWithoutRespondersButNoMessageWithoutSubscribers() {
        start("");
        JetStreamWire wire = jetStream();
        wire.post("nobody", "");
        assertThat(wire.ask("nobody", "").headers()).startsWith("NATS/1.0 503");

        assertThat(assertCounted(refusals(), NO_RESPONDERS).text()).endsWith("\"nobody\"");
        assertThat(refusals().total(NO_RESPONDERS)).isOne();
        expectHealthy();
    }

    @Test
    void shouldCountAReportOnATraceThatIsTooLarge() {
        start("", "max_payload: 100");
        JetStreamWire wire = jetStream();
        wire.listen("report");
        wire.post("a", "", "Nats-Trace-Dest: report");

        assertCounted(refusals(), TRACE_DROPPED);
    }

    @Test
    void shouldCountAnMqttClientThatReplacesAnother() {
        start("");
        connect("same", "a");
        connect("same", "a");

        assertCounted(refusals(), CLIENT_REPLACED);
        expectHealthy();
    }

    @Test
    void shouldCountMqttSessionsBeyondTheLimit() {
        start("max_sessions: 1");
        open(5).connect(TestConnect.kept("one", 60));
        open(5).connect(TestConnect.kept("two", 60));

        expectFinding(assertCounted(refusals(), MQTT_LIMIT), FindingKind.REQUESTS_REFUSED);
    }

    @Test
    void shouldCountAMessageThatExceedsThePacketSizeOfAnMqttClient() {
        start("");
        MqttTestClient device = open(5);
        device.connect(TestConnect.clean("small").with(TestProperty.MAXIMUM_PACKET_SIZE, 100));
        device.subscribe("a", 0);
        jetStream().post("a", "x".repeat(200));

        expectFinding(assertCounted(refusals(), MQTT_MESSAGE_UNFIT), FindingKind.PAYLOAD_TOO_LARGE);
    }

    @Test
    void shouldCountAnMqttMessageThatExpiresInItsQueue() {
        start("");
        MqttTestClient device = open(5);
        device.connect(TestConnect.kept("absent", 600));
        device.subscribe("a", 2);
        device.disconnect();
        connect("sender", "a").publish(TestPublish.message("a", "x").qos(2).with(TestProperty.MESSAGE_EXPIRY, 1));
        server.advance(Duration.ofSeconds(2));
        open(5).connect(TestConnect.kept("absent", 600));

        assertCounted(refusals(), MQTT_MESSAGE_EXPIRED);
    }

    @Test
    void shouldCountAnMqttClientOfAnAccountWithoutJetStream() {
        start("", "accounts { A { users: [{user: a, password: p}] }, B { jetstream: enabled } }");
        open(5).connect(TestConnect.kept("id", 60).login("a", "p"));

        assertCounted(refusals(), MQTT_STORE_FAILED);
    }
}
