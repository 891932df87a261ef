package dev.natsbroker.broker.mqtt.packet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/**
 * What the beginning of a CONNECT says about a client. The server handles MQTT 3.1 as 3.1.1, and translates its packets.
 *
 * @param isBridge whether it is another broker, which Mosquitto marks by the highest bit of the level
 */
public record ProtocolLevel(MqttVersion version, boolean isBridge) {

    /** That of a client whose CONNECT is not understood. */
    public static final ProtocolLevel DEFAULT = new ProtocolLevel(MqttVersion.MQTT_3_1_1, false);

    private static final byte[] NAME = "\0\4MQTT".getBytes(UTF_8);
    private static final byte[] NAME_OF_3_1 = "\0\6MQIsdp".getBytes(UTF_8);
    private static final int BRIDGE = 0x80;
    private static final int QOS_1 = 0x02;
    private static final int RESERVED_CONNECT_FLAG = 0x01;

    /**
     * Reads the CONNECT whose variable header begins at {@code body}.
     *
     * @throws PacketException if the server does not speak its protocol
     */
    public static ProtocolLevel of(byte[] bytes, int body, int end) {
        boolean isOld = hasName(NAME_OF_3_1, bytes, body, end);
        PacketException.require(
                isOld || hasName(NAME, bytes, body, end), ReasonCode.MALFORMED_PACKET, "the protocol name is not MQTT");
        int level = bytes[body + (isOld ? NAME_OF_3_1 : NAME).length] & 0xff;
        if (!isOld && level == MqttVersion.MQTT_5.protocolLevel()) {
            return new ProtocolLevel(MqttVersion.MQTT_5, false);
        }
        MqttVersion version = isOld ? MqttVersion.MQTT_3_1 : MqttVersion.MQTT_3_1_1;
        PacketException.require(
                (level & ~BRIDGE) == version.protocolLevel(),
                ReasonCode.UNSUPPORTED_PROTOCOL_VERSION,
                "unsupported protocol version; use MQTT 3.1, 3.1.1 or 5");
        return new ProtocolLevel(version, (level & BRIDGE) != 0);
    }

    private static boolean hasName(byte[] name, byte[] bytes, int body, int end) {
        return end - body > name.length && Arrays.equals(name, 0, name.length, bytes, body, body + name.length);
    }

    /** Whether it is MQTT 5. */
    public boolean isV5() {
        return version == MqttVersion.MQTT_5;
    }

    /** Whether it is MQTT 3.1. */
    public boolean isV31() {
        return version == MqttVersion.MQTT_3_1;
    }

    /** Whether its subscriptions may have the option No Local, for which a stored message must name its publisher. */
    public boolean hasNoLocal() {
        return isV5() || isBridge;
    }

    /** The CONNECT that this level was read from, as the codec expects it. MQTT 3.1 ignores its unused flags. */
    public byte[] translateConnect(byte[] bytes, int start, int body, int end) {
        int flags = body + (isV31() ? NAME_OF_3_1 : NAME).length + 1;
        ByteArrayOutputStream packet = new ByteArrayOutputStream(end - start);
        packet.write(isV31() ? translateFirstByte(bytes[start]) : bytes[start]);
        int remaining = NAME.length + 1 + end - flags;
        for (; remaining > 0x7f; remaining >>>= 7) {
            packet.write(remaining | 0x80);
        }
        packet.write(remaining);
        packet.writeBytes(NAME);
        packet.write((isV5() ? MqttVersion.MQTT_5 : MqttVersion.MQTT_3_1_1).protocolLevel());
        int translatedFlags = packet.size();
        packet.write(bytes, flags, end - flags);
        byte[] translated = packet.toByteArray();
        if (isV31() && flags < end) {
            translated[translatedFlags] = (byte) (bytes[flags] & ~RESERVED_CONNECT_FLAG);
        }
        return translated;
    }

    /** The first byte of a packet of 3.1, with the flags that 3.1.1 prescribes. In 3.1, a repeated SUBSCRIBE, UNSUBSCRIBE or PUBREL has DUP. */
    public static byte translateFirstByte(byte first) {
        int type = (first & 0xf0) >> 4;
        if (type == MqttMessageType.PUBLISH.value()) {
            return first;
        }
        boolean isAcknowledged = type == MqttMessageType.PUBREL.value()
                || type == MqttMessageType.SUBSCRIBE.value()
                || type == MqttMessageType.UNSUBSCRIBE.value();
        return (byte) (type << 4 | (isAcknowledged ? QOS_1 : 0));
    }
}
