package dev.natsbroker.broker.mqtt.packet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttVersion;

/**
 * Netty's codec for the whole packets of one protocol version. It is outside of the connections' pipelines, so that they share it and the frequent
 * packets can bypass it. Owned by one event loop.
 */
public final class PacketCodec {

    private final boolean isV5;
    private EmbeddedChannel channel;

    /** A codec for version 5, or for 3.1.1. */
    public PacketCodec(boolean isV5) {
        this.isV5 = isV5;
        this.channel = open(isV5);
    }

    /** The codec learns the version from a CONNECT that passes it. */
    private static EmbeddedChannel open(boolean isV5) {
        EmbeddedChannel opened = new EmbeddedChannel(new MqttDecoder(Integer.MAX_VALUE), MqttEncoder.INSTANCE);
        opened.writeOutbound(MqttMessageBuilders.connect()
                .protocolVersion(isV5 ? MqttVersion.MQTT_5 : MqttVersion.MQTT_3_1_1)
                .clientId("")
                .build());
        opened.releaseOutbound();
        return opened;
    }

    /**
     * Decodes one packet; a CONNECT must have this codec's version. The payload of a PUBLISH is a view of {@code bytes}.
     *
     * @throws PacketException if it is invalid
     */
    public MqttMessage decode(byte[] bytes, int start, int end) {
        ByteBuf packet = Unpooled.wrappedBuffer(bytes, start, end - start);
        PacketCheck.check(packet, isV5);
        channel.writeInbound(packet);
        MqttMessage message = channel.readInbound();
        if (message != null
                && message.decoderResult().isSuccess()
                && !packet.isReadable()
                && channel.inboundMessages().isEmpty()) {
            return message;
        }
        channel = open(isV5); // nothing of this packet may reach another connection
        Throwable cause = message == null ? null : message.decoderResult().cause();
        throw new PacketException(
                ReasonCode.MALFORMED_PACKET, "malformed packet" + (cause == null ? "" : ": " + cause.getMessage()));
    }

    /** Encodes one packet. */
    public byte[] encode(MqttMessage message) {
        channel.writeOutbound(message);
        ByteBuf encoded = channel.readOutbound();
        try {
            return ByteBufUtil.getBytes(encoded);
        } finally {
            encoded.release();
        }
    }
}
