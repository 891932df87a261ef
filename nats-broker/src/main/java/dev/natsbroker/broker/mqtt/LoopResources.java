package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.PerThreadSlots;
import dev.natsbroker.broker.mqtt.message.Topics;
import dev.natsbroker.broker.mqtt.packet.PacketCodec;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.HashMap;
import java.util.Map;

/** What the MQTT connections of one event loop share. Owned by that loop, except where noted. */
final class LoopResources {

    private final MqttLoop loop;
    private final PartialPackets partialPackets;
    private final int loopCount;
    private final Map<String, LoginQueue> logins = new HashMap<>();
    private final PacketCodec v3 = new PacketCodec(false);
    private final PacketCodec v5 = new PacketCodec(true);
    private final byte[] subject = new byte[Topics.EXPANSION * Topics.LENGTH_MAX];
    private final PerThreadSlots<byte[]> topics = new PerThreadSlots<>(() -> new byte[Topics.LENGTH_MAX]);

    LoopResources(MqttLoop loop, int loopCount) {
        this.loop = loop;
        this.loopCount = loopCount;
        this.partialPackets = new PartialPackets(HeapPlan.partialMqttPackets() / loopCount);
    }

    PartialPackets partialPackets() {
        return partialPackets;
    }

    LoginQueue loginsOf(String account) {
        return logins.computeIfAbsent(account, absent -> new LoginQueue(loop, loopCount, () -> logins.remove(account)));
    }

    MqttLoop loop() {
        return loop;
    }

    PacketCodec codec(boolean isV5) {
        return isV5 ? v5 : v3;
    }

    /** Space for the subject of any topic. */
    byte[] subjectBuffer() {
        return subject;
    }

    /** Space for any topic, for the thread of {@code batch}. */
    byte[] topicBuffer(DeliveryBatch batch) {
        return topics.at(batch.index());
    }
}
