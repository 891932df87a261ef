package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.PerThreadSlots;
import dev.natsbroker.broker.mqtt.message.Topics;
import dev.natsbroker.broker.mqtt.packet.PacketCodec;
import dev.natsbroker.broker.mqtt.store.MqttLoop;

/** What the MQTT connections of one event loop share. Owned by that loop, except where noted. */
final class LoopResources {

    private final MqttLoop loop;
    private final PartialPackets partialPackets;
    private final LoginQueue logins;
    private final PerThreadSlots<byte[]> topics;
    private final PacketCodec v3 = new PacketCodec(false);
    private final PacketCodec v5 = new PacketCodec(true);
    private byte[] subject = new byte[0];

    /** All but {@code loop} are the server's, and thread-safe. */
    LoopResources(MqttLoop loop, PartialPackets partialPackets, LoginQueue logins, PerThreadSlots<byte[]> topics) {
        this.loop = loop;
        this.partialPackets = partialPackets;
        this.logins = logins;
        this.topics = topics;
    }

    PartialPackets partialPackets() {
        return partialPackets;
    }

    LoginQueue logins() {
        return logins;
    }

    MqttLoop loop() {
        return loop;
    }

    PacketCodec codec(boolean isV5) {
        return isV5 ? v5 : v3;
    }

    /** Space for the subject of a topic of this length. */
    byte[] subjectBuffer(int topicLength) {
        if (subject.length < Topics.EXPANSION * topicLength) {
            subject = new byte[Topics.EXPANSION * Math.min(Topics.LENGTH_MAX, 2 * topicLength)];
        }
        return subject;
    }

    /** Space for any topic, for the thread of {@code batch}. */
    byte[] topicBuffer(DeliveryBatch batch) {
        return topics.at(batch.index());
    }
}
