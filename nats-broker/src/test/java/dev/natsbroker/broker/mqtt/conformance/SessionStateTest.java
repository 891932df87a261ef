package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.CONTENT_TYPE;
import static dev.natsbroker.broker.mqtt.TestProperty.SESSION_EXPIRY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a session keeps between connections, and for how long. */
@Tag("full")
class SessionStateTest extends MqttWire {

    @BothVersions
    @Normative(v3 = "3.1.2-4..5 3.1.3-2 3.2.2-2..3 4.1.0-1 4.5.0-1", v5 = "3.1.2-5..6 3.1.2-23 3.1.3-2 3.2.2-3 4.5.0-1")
    void shouldKeepSubscriptionsAndMessagesForAnAbsentClient(int version) {
        MqttTestClient first = resume(version, kept("id"), false);
        subscribed(subscribed(first, "a/#", 2), "b", 0).disconnect();
        publish(
                version,
                message("a", "0"),
                message("a", "1").qos(1),
                message("a/b", "2").qos(2));

        MqttTestClient second = resume(version, kept("id"), true);

        assertThat(drain(second))
                .extracting(TestPacket::text, TestPacket::qos, TestPacket::dup)
                .containsExactly(tuple("1", 1, false), tuple("2", 2, false));
        publish(version, message("b", "live"));
        assertThat(drainTexts(second)).containsExactly("live");
    }

    @BothVersions
    @Normative(v3 = "3.1.2-6 3.1.4-3 3.2.2-1", v5 = "3.1.2-4 3.1.4-4 3.2.2-2")
    void shouldDiscardTheSessionOnACleanStartAndAfterIt(int version) {
        subscribed(connect(version, kept("id")), "a", 1).disconnect();
        publish(version, message("a", "old").qos(1));

        MqttTestClient second = resume(version, clean("id"), false);
        publish(version, message("a", "new").qos(1));

        assertThat(drain(second)).isEmpty();
        subscribed(second, "a", 1).disconnect();
        publish(version, message("a", "newer").qos(1));
        assertThat(drain(resume(version, kept("id"), false))).isEmpty();
    }

    @BothVersions
    @Normative(v3 = "3.1.4-2", v5 = "3.1.4-3")
    void shouldHandTheSessionToASecondConnection(int version) {
        MqttTestClient watcher = subscriber(version, "will", 0);
        MqttTestClient first = subscribed(connect(version, kept("id").will(message("will", "gone"))), "a", 1);

        MqttTestClient second = resume(version, kept("id"), true);
        publish(version, message("a", "x").qos(1));

        assertClosed(first, 0x8e);
        assertThat(drainTexts(second)).containsExactly("x");
        assertThat(watcher.receive().text()).isEqualTo("gone");
        assertThat(drain(watcher)).isEmpty();
    }

    @BothVersions
    @Normative(v3 = "2.3.1-4 3.3.1-1 4.3.2-1 4.4.0-1 4.6.0-1", v5 = "3.3.1-1 4.3.2-3 4.3.3-3 4.4.0-1")
    void shouldResendAtOnceInOrderAndWithTheSameIds(int version) {
        MqttTestClient first = subscribed(connect(version, kept("id")), "a", 2);
        publish(
                version,
                message("a", "1").qos(1),
                message("a", "2").qos(1),
                message("a", "3").qos(2));
        List<TestPacket> sent = receive(first, 3);
        first.acknowledge(sent.get(0));
        drop(first);
        publish(version, message("a", "4").qos(1));

        List<TestPacket> resent = drain(connect(version, kept("id")));

        assertThat(resent)
                .extracting(TestPacket::text, TestPacket::dup)
                .containsExactly(tuple("2", true), tuple("3", true), tuple("4", false));
        assertThat(resent)
                .extracting(TestPacket::id)
                .startsWith(sent.get(1).id(), sent.get(2).id());
    }

    @BothVersions
    @Normative(v3 = "4.3.3-1 4.4.0-1", v5 = "4.3.3-4..6 4.4.0-1")
    void shouldResendPubRelInsteadOfItsMessage(int version) {
        MqttTestClient first = subscribed(connect(version, kept("id")), "a", 2);
        publish(version, message("a", "x").qos(2));
        int id = first.receive().id();
        first.send(Type.PUBREC, id);
        first.expect(Type.PUBREL, id);
        drop(first);

        MqttTestClient second = connect(version, kept("id"));

        second.expect(Type.PUBREL, id);
        second.send(Type.PUBCOMP, id);
        assertThat(drain(second)).isEmpty();
        second.disconnect();
        MqttTestClient third = connect(version, kept("id"));
        assertThat(drain(third)).isEmpty();
        assertThat(third.ping()).isEmpty();
    }

    @BothVersions
    void shouldResendAnUnacknowledgedRetainedMessage(int version) {
        publish(version, message("a", "x").qos(1).retain());
        MqttTestClient first = subscribed(connect(version, kept("id")), "a", 1);
        int id = first.receive().id();

        drop(first);

        assertThat(drain(connect(version, kept("id"))))
                .extracting(TestPacket::id, TestPacket::dup, TestPacket::retain)
                .containsExactly(tuple(id, true, true));
    }

    @Test
    @Normative(v5 = "4.1.0-2")
    void shouldExpireASessionCountedFromItsLastConnection() {
        subscribed(connect(V5, kept("id", 100)), "a", 1).disconnect();

        for (int i = 0; i < 2; i++) {
            advanceSeconds(99);
            resume(V5, kept("id", 100), true).disconnect();
        }
        publish(V5, message("a", "x").qos(1));
        advanceSeconds(101);

        assertThat(drain(resume(V5, kept("id"), false))).isEmpty();
    }

    @BothVersions
    @Normative(v3 = "4.1.0-2", v5 = "4.1.0-1")
    void shouldNotExpireAConnectedSession(int version) {
        MqttTestClient client = subscribed(connect(version, kept("id", 1)), "a", 1);

        for (int i = 0; i < 25; i++) {
            advanceSeconds(600);
            publish(version, message("a", "x").qos(1));

            assertThat(client.acknowledge(client.receive()).dup()).isFalse();
            assertThat(drain(client)).isEmpty();
            client.ping();
        }
    }

    @Test
    void shouldTakeANewExpiryFromDisconnect() {
        for (int seconds : new int[] {0, 1000}) {
            MqttTestClient client = connect(V5, kept("id", 100));

            client.send(Type.DISCONNECT, new TestBytes().u8(0).properties(V5, SESSION_EXPIRY.of(seconds)));
            client.awaitClose();
            advanceSeconds(seconds / 2);

            resume(V5, kept("id"), seconds > 0).disconnect();
        }
    }

    @Test
    void shouldResumeASessionInTheOtherVersion() {
        subscribed(connect(V3, kept("id")), "a", 1).disconnect();

        publish(V5, message("a", "x").qos(1).with(CONTENT_TYPE, "text/plain"));

        assertThat(resume(V5, kept("id"), true).receive().property(CONTENT_TYPE))
                .isEqualTo("text/plain");
    }

    private MqttTestClient resume(int version, TestConnect connect, boolean present) {
        MqttTestClient client = open(version);
        TestPacket connAck = client.connect(connect);
        assertThat(connAck.code()).isZero();
        assertThat(connAck.sessionPresent()).as("session present").isEqualTo(present);
        return client;
    }
}
