package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.MAXIMUM_QOS;
import static dev.natsbroker.broker.mqtt.TestProperty.SERVER_KEEP_ALIVE;
import static dev.natsbroker.broker.mqtt.TestProperty.SESSION_EXPIRY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import dev.natsbroker.broker.mqtt.TestPublish;
import io.nats.client.Connection;
import io.nats.client.api.ConsumerConfiguration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the options of the block {@code mqtt} change for a device. */
@Tag("full")
class OptionEffectsTest extends MqttWire {

    private static final int QOS_NOT_SUPPORTED = 0x9b;

    @Test
    @Normative(v5 = "4.4.0-1")
    void shouldResendAfterAckWaitOnlyInVersion3() {
        start("ack_wait: 100s");
        MqttTestClient version3 = subscriber(V3, "a", 1);
        MqttTestClient version5 = subscriber(V5, "a", 1);
        publish(V3, message("a", "x").qos(1));
        int id = version3.receive().id();
        version5.receive();

        advanceSeconds(99);
        assertThat(drain(version3)).isEmpty();
        version3.ping();
        advanceSeconds(2);

        assertThat(version3.receive())
                .extracting(TestPacket::id, TestPacket::dup)
                .containsExactly(id, true);
        assertThat(drain(version5)).isEmpty();
    }

    @BothVersions
    void shouldHoldMessagesBeyondMaxAckPending(int version) {
        start("max_ack_pending: 2");
        MqttTestClient client = subscriber(version, "a", 1);

        IntStream.range(0, 5).forEach(i -> client.publish("a", "" + i, 1));

        List<TestPacket> window = receive(client, 2);
        assertThat(client.ping()).isEmpty();
        window.forEach(client::acknowledge);
        assertThat(drainTexts(client)).containsExactly("2", "3", "4");
    }

    @Test
    @Normative(v5 = "3.3.4-7")
    void shouldCloseAPublisherThatExceedsTheReceiveMaximum() {
        start("max_ack_pending: 2");
        MqttTestClient client = connect(V5);
        for (int id = 1; id <= 2; id++) {
            client.send(message("a", "x").qos(2), id);
            client.expect(Type.PUBREC, id);
        }

        client.send(message("a", "x").qos(2), 3);

        assertClosed(client, 0x93);
    }

    @BothVersions
    @Normative(v5 = "3.2.2-9..12")
    void shouldRejectQos2PublishesAndWills(int version) {
        start("reject_qos2_publish: true");
        MqttTestClient client = open(version);
        assertThat(client.connect(clean("a")).properties(MAXIMUM_QOS))
                .isEqualTo(version == V5 ? List.of(1) : List.of());
        assertThat(client.subscribe("a", 2)).isIn(1, 2);

        client.send(message("a", "x").qos(2), 1);

        assertClosed(client, QOS_NOT_SUPPORTED);
        assertRefused(version, clean("b").will(message("a", "x").qos(2)), version == V5 ? QOS_NOT_SUPPORTED : 0x10);
    }

    @Test
    void shouldDowngradeQos2Subscriptions() {
        start("downgrade_qos2_subscribe: true");
        MqttTestClient client = connect(V3);

        assertThat(client.subscribe("a", 2)).isEqualTo(1);
        client.publish("a", "x", 2);

        assertThat(client.receive().qos()).isEqualTo(1);
    }

    @Test
    @Normative(v5 = "3.1.2-21 3.2.2-21")
    void shouldLimitTheKeepAliveOnlyOfClientsThatCanBeTold() {
        start("max_keep_alive: 10s");
        MqttTestClient version3 = connect(V3, clean("old").keepAlive(60));
        for (int asked : new int[] {0, 60}) {
            MqttTestClient client = open(V5);
            assertThat(client.connect(clean("id").keepAlive(asked)).property(SERVER_KEEP_ALIVE))
                    .isEqualTo(10);

            advanceSeconds(16);

            assertClosed(client, 0x8d);
        }
        assertThat(version3.ping()).isEmpty();
    }

    @BothVersions
    void shouldFreeAllOfASessionAfterMaxSessionExpiry(int version) throws Exception {
        start("max_session_expiry: 60s");
        Connection nats = nats();
        MqttTestClient client = open(version);
        assertThat(client.connect(kept("id")).properties(SESSION_EXPIRY))
                .isEqualTo(version == V5 ? List.of(60) : List.of());
        subscribed(client, "a", 1).disconnect();
        publish(version, message("a", "x").qos(1));
        assertThat(state(nats, "$MQTT_msgs").getMsgCount()).isOne();

        advanceSeconds(60);
        advanceUntil("no message", () -> state(nats, "$MQTT_msgs").getMsgCount() == 0);
        awaitNoSessionRecord(nats);

        assertThat(open(version).connect(kept("id")).sessionPresent()).isFalse();
    }

    @Test
    void shouldRefuseNewRetainedTopicsBeyondTheLimit() {
        start("max_retained_messages: 2");
        MqttTestClient client = connect(V5);
        publish(V5, retained("a", "a1"), retained("b", "b1"));

        assertThat(client.publish(retained("c", "c1"))).isEqualTo(0x97);
        publish(V5, retained("a", "a2"), retained("b", ""));
        advanceUntil("the end of the removal marker", () -> client.publish(retained("d", "d1")) == 0);

        assertThat(drainTexts(subscribed(client, "+", 0))).containsExactlyInAnyOrder("a2", "d1");
    }

    @Test
    void shouldConfigureConsumersAndReplaceOneThatWasInactive() throws Exception {
        start("consumer_memory_storage: true, consumer_inactive_threshold: 5s");
        Connection nats = nats();
        subscribed(connect(V3, kept("id")), "a", 1).disconnect();
        ConsumerConfiguration consumer =
                nats.jetStreamManagement().getConsumers("$MQTT_msgs").get(0).getConsumerConfiguration();
        assertThat(consumer.isMemStorage()).isTrue();

        advanceUntil("no consumer", () -> state(nats, "$MQTT_msgs").getConsumerCount() == 0);
        MqttTestClient client = connect(V3, kept("id"));
        client.publish("a", "x", 1);

        assertThat(client.receive().qos()).isOne();
    }

    private static TestPublish retained(String topic, String text) {
        return message(topic, text).qos(1).retain();
    }
}
