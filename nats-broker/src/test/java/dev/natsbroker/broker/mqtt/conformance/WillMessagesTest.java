package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.MESSAGE_EXPIRY;
import static dev.natsbroker.broker.mqtt.TestProperty.RESPONSE_TOPIC;
import static dev.natsbroker.broker.mqtt.TestProperty.USER_PROPERTY;
import static dev.natsbroker.broker.mqtt.TestProperty.WILL_DELAY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import dev.natsbroker.broker.mqtt.TestPublish;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a will is published, and when not. */
@Tag("full")
class WillMessagesTest extends MqttWire {

    @BothVersions
    @Normative(v3 = "3.1.2-8 3.1.2-10 3.1.2-12 3.1.2-16", v5 = "3.1.2-7..8 3.1.2-10 3.1.2-14")
    void shouldPublishTheWillOnceWithItsQos(int version) {
        MqttTestClient watcher = subscriber(version, "#", 2);
        for (int qos = 0; qos <= 2; qos++) {
            drop(connect(version, kept("id").will(message("my will", "gone").qos(qos))));

            assertThat(watcher.acknowledge(watcher.receive()))
                    .extracting(TestPacket::topic, TestPacket::text, TestPacket::qos)
                    .containsExactly("my will", "gone", qos);
        }
        drop(connect(version, kept("id")));

        assertThat(drain(watcher)).isEmpty();
        assertThat(drain(subscriber(version, "#", 2))).isEmpty();
    }

    @BothVersions
    @Normative(v3 = "3.1.2-17", v5 = "3.1.2-15")
    void shouldRetainAWillAfterAProtocolError(int version) {
        MqttTestClient watcher = subscriber(version, "will", 1);

        connect(version, clean("id").will(message("will", "gone").qos(1).retain()))
                .send(hex("e100"));

        assertThat(watcher.receive().retain()).isFalse();
        assertThat(subscriber(version, "will", 1).receive().retain()).isTrue();
    }

    @BothVersions
    @Normative(v3 = "3.1.2-10 3.14.4-3", v5 = "3.1.2-10 3.14.4-3")
    void shouldDiscardTheWillOnDisconnect(int version) {
        MqttTestClient watcher = subscriber(version, "will", 1);

        connect(version, kept("id").will(message("will", "gone"))).disconnect();
        connect(version, clean("id"));

        assertThat(drain(watcher)).isEmpty();
    }

    @Test
    @Normative(v5 = "3.1.3-10")
    void shouldPublishTheWillWithItsPropertiesIfDisconnectAsksForIt() {
        MqttTestClient watcher = subscriber(V5, "will", 1);
        MqttTestClient client = connect(
                V5,
                clean("id")
                        .will(message("will", "gone")
                                .with(USER_PROPERTY, entry("b", "1"))
                                .with(USER_PROPERTY, entry("a", "2"))
                                .with(MESSAGE_EXPIRY, 10)
                                .with(RESPONSE_TOPIC, "r")));
        advanceSeconds(60);

        client.send(Type.DISCONNECT, new TestBytes().u8(0x04));

        TestPacket will = watcher.receive();
        assertThat(will.properties(USER_PROPERTY)).containsExactly(entry("b", "1"), entry("a", "2"));
        assertThat(will.property(MESSAGE_EXPIRY)).isEqualTo(10);
        assertThat(will.property(RESPONSE_TOPIC)).isEqualTo("r");
    }

    @ParameterizedTest
    @CsvSource({"60, 100000", "100000, 60"})
    @Normative(v5 = "3.1.2-8")
    void shouldDelayTheWillAtMostUntilTheSessionEnds(int delay, int expiry) {
        MqttTestClient watcher = subscriber(V5, "will", 0);
        drop(connect(V5, kept("id", expiry).will(delayed("gone", delay))));

        advanceSeconds(59);
        assertThat(drain(watcher)).isEmpty();
        advanceUntil("the will", () -> !watcher.ping().isEmpty());

        assertThat(drainTexts(watcher)).containsExactly("gone");
    }

    @Test
    @Normative(v5 = "3.1.3-9")
    void shouldDiscardADelayedWillIfTheClientReturns() {
        MqttTestClient watcher = subscriber(V5, "will", 0);
        drop(connect(V5, kept("id").will(delayed("returned", 10))));
        drop(connect(V5, kept("other").will(delayed("absent", 20))));

        connect(V5, kept("id"));
        advanceSeconds(20);
        advanceUntil("a will", () -> !watcher.ping().isEmpty());

        assertThat(drainTexts(watcher)).containsExactly("absent");
    }

    @Test
    void shouldPublishADelayedWillWhenItsSessionIsDiscarded() {
        MqttTestClient watcher = subscriber(V5, "will", 0);

        drop(connect(V5, clean("a").will(delayed("not kept", 100))));
        drop(connect(V5, kept("b").will(delayed("replaced", 100))));
        connect(V5, clean("b"));

        assertThat(receive(watcher, 2)).extracting(TestPacket::text).containsOnly("not kept", "replaced");
    }

    @Test
    void shouldReadADisconnectBehindRequestsWhoseResponsesNobodyAwaits() {
        MqttTestClient watcher = subscriber(V3, "will", 0);
        MqttTestClient client = connect(V3, kept("id").will(message("will", "gone")));
        TestBytes packets = new TestBytes();
        for (int id = 1; id <= 5; id++) {
            subscribed(client, "a" + id, 1);
            packets.raw(new TestBytes().u16(id).string("a" + id).toPacket(0xa2));
        }

        client.send(packets.raw(message("will", "goodbye").toPacket(V3, 0))
                .raw(hex("e000"))
                .toArray());
        client.close();

        assertThat(watcher.receive().text()).isEqualTo("goodbye");
        connect(V3, kept("id"));
        assertThat(drain(watcher)).isEmpty();
    }

    private static TestPublish delayed(String text, int seconds) {
        return message("will", text).with(WILL_DELAY, seconds);
    }
}
