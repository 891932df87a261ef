package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Builds a PUBLISH or a will. Properties are left out before version 5. */
public final class TestPublish {

    private final String topic;
    private final byte[] payload;
    private final TestBytes properties = new TestBytes();
    private int qos;
    private boolean retain;
    private boolean dup;

    private TestPublish(String topic, byte[] payload) {
        this.topic = topic;
        this.payload = payload;
    }

    public static TestPublish message(String topic, String payload) {
        return new TestPublish(topic, payload.getBytes(UTF_8));
    }

    public static TestPublish message(String topic, byte[] payload) {
        return new TestPublish(topic, payload);
    }

    public TestPublish qos(int qos) {
        this.qos = qos;
        return this;
    }

    int qos() {
        return qos;
    }

    public TestPublish retain() {
        retain = true;
        return this;
    }

    public TestPublish dup() {
        dup = true;
        return this;
    }

    public TestPublish with(TestProperty property, Object value) {
        properties.raw(property.of(value).toArray());
        return this;
    }

    public byte[] toPacket(int version, int packetId) {
        TestBytes out = new TestBytes().string(topic);
        if (qos > 0) {
            out.u16(packetId);
        }
        return out.properties(version, properties)
                .raw(payload)
                .toPacket(0x30 | (dup ? 8 : 0) | (qos << 1) | (retain ? 1 : 0));
    }

    int willFlags() {
        return 0x04 | (qos << 3) | (retain ? 0x20 : 0);
    }

    void writeAsWill(int version, TestBytes out) {
        out.properties(version, properties).string(topic).binary(payload);
    }
}
