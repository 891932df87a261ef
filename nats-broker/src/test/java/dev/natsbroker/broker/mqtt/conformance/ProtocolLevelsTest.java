package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.BRIDGE;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V31;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** MQTT 3.1, and the levels of Mosquitto's bridges. */
class ProtocolLevelsTest extends MqttWire {

    @Test
    void shouldKeepASessionOfVersion31WithoutSayingSo() {
        String id = "longer than the 23 characters of the specification";
        subscribed(connect(V31, kept(id)), "a", 2).disconnect();
        publish(V31, message("a", "x").qos(2));

        MqttTestClient client = open(V31);

        assertThat(client.connect(kept(id)).sessionPresent()).isFalse();
        assertThat(drainTexts(client)).containsExactly("x");
    }

    @Test
    void shouldIgnoreTheUnusedFlagsOfVersion31() {
        MqttTestClient client = open(V31);
        byte[] connect = clean("id").flags(1).toPacket(V31);
        connect[0] = 0x14;

        client.send(connect);

        assertThat(client.next().code()).isZero();
    }

    @Test
    void shouldRequireAClientIdOfVersion31() {
        assertRefused(V31, clean(""), 2);
    }

    @Test
    @Tag("full")
    void shouldAcceptTheRepeatedPacketsOfVersion31() {
        MqttTestClient client = connect(V31);

        client.send(new TestBytes().u16(1).string("a").u8(1).toPacket(0x8a));
        assertThat(client.expect(Type.SUBACK, 1).code()).isEqualTo(1);
        client.send(new TestBytes().u16(2).string("a").toPacket(0xaa));
        client.expect(Type.UNSUBACK, 2);
        client.send(message("a", "x").qos(2), 3);
        client.expect(Type.PUBREC, 3);
        client.send(hex("6a02 0003"));
        client.expect(Type.PUBCOMP, 3);
    }

    @ParameterizedTest
    @CsvSource({"0x83, 1", "0x84, 0", "0x84, 1", "0x84, 2"})
    @Tag("full")
    void shouldNotEchoToABridge(int level, int granted) {
        MqttTestClient other = subscriber(V3, "a/#", 2);
        MqttTestClient bridge = subscriber(level, "a/#", granted);

        for (int qos = 0; qos <= 2; qos++) {
            bridge.publish("a/plain", "x", qos);
            bridge.publish(message("a/" + qos, "x").qos(qos).retain());
        }

        assertThat(drain(other)).hasSize(6);
        subscribed(bridge, "a/#", granted);
        publish(V3, message("a/last", "marker").qos(1));
        assertThat(bridge.receive().text()).isEqualTo("marker");
    }

    @Test
    @Tag("full")
    void shouldNotEchoWhatWasStoredWhileABridgeWasAway() {
        MqttTestClient watcher = subscriber(V3, "a", 1);
        drop(subscribed(
                connect(V3 | BRIDGE, kept("id").will(message("a", "will").qos(1))), "a", 1));
        assertThat(watcher.receive().text()).isEqualTo("will");
        publish(V3, message("a", "other").qos(1));

        assertThat(connect(V3 | BRIDGE, kept("id")).receive().text()).isEqualTo("other");
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "1, 0", "1, 1", "2, 2"})
    @Tag("full")
    void shouldKeepTheRetainFlagForABridge(int published, int granted) {
        MqttTestClient bridge = subscriber(V3 | BRIDGE, "a", granted);

        publish(
                V3,
                message("a", "state").qos(published).retain(),
                message("a", "event").qos(published));

        assertThat(receive(bridge, 2))
                .extracting(TestPacket::text, TestPacket::retain)
                .containsExactly(tuple("state", true), tuple("event", false));
    }
}
