package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBCOMP;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBREC;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBREL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPublish;
import java.util.List;
import java.util.stream.IntStream;

/** Sequences of packets that several tests need. */
final class PacketFlows {

    private PacketFlows() {}

    /** Receives and acknowledges {@code count} messages, and returns their texts. */
    static List<String> take(MqttTestClient client, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> client.acknowledge(client.receive()).text())
                .toList();
    }

    /** Publishes with QoS 2 up to PUBREC. */
    static void publishWithoutRelease(MqttTestClient client, TestPublish publish, int packetId) {
        client.send(publish.qos(2), packetId);
        assertThat(client.expect(PUBREC, packetId).code()).isLessThan(0x80);
    }

    static void release(MqttTestClient client, int packetId) {
        client.send(PUBREL, packetId);
        client.expect(PUBCOMP, packetId);
    }

    /** Receives a message with QoS 2 up to PUBREL, and returns its packet id. */
    static int receiveWithoutCompletion(MqttTestClient client) {
        int packetId = client.receive().id();
        client.send(PUBREC, packetId);
        client.expect(PUBREL, packetId);
        return packetId;
    }

    /** Requires that {@code original} is the next message, as a duplicate, and acknowledges it. */
    static void expectAgain(MqttTestClient client, TestPacket original) {
        assertThat(client.acknowledge(client.receive()))
                .extracting(TestPacket::text, TestPacket::id, TestPacket::dup)
                .containsExactly(original.text(), original.id(), true);
    }
}
