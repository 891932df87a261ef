package dev.natsbroker.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.fuzz.FuzzTarget;
import dev.natsbroker.broker.fuzz.Reads;
import dev.natsbroker.broker.mqtt.message.MessageProperties;
import dev.natsbroker.broker.mqtt.message.TopicFilter;
import dev.natsbroker.broker.mqtt.message.Topics;
import dev.natsbroker.broker.mqtt.packet.PacketCodec;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.PacketFramer;
import dev.natsbroker.broker.mqtt.packet.ProtocolLevel;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The packets of a device in the version that its CONNECT names, with their topics, filters and properties. */
public final class MqttTarget implements FuzzTarget {

    private static final String REJECTED = "rejected: ";

    // As in the server, all connections share them.
    private final PacketCodec codecV3 = new PacketCodec(false);
    private final PacketCodec codecV5 = new PacketCodec(true);

    @Override
    public Stream<byte[]> seeds() {
        return Stream.concat(
                Stream.of(session(4), session(5)), FuzzTarget.texts("\20\17\0\6MQIsdp\3\2\0\0\0\1a\152\2\0\1"));
    }

    private static byte[] session(int version) {
        TestPublish message = TestPublish.message("/a.b//c", "hi")
                .qos(1)
                .with(TestProperty.RESPONSE_TOPIC, "r/1")
                .with(TestProperty.CORRELATION_DATA, "\1")
                .with(TestProperty.CONTENT_TYPE, "text")
                .with(TestProperty.USER_PROPERTY, Map.entry("k", "v"));
        return FuzzTarget.join(
                TestConnect.kept("id", 60)
                        .login("a", "b")
                        .will(TestPublish.message("w", "x"))
                        .toPacket(version),
                message.toPacket(version, 1),
                new TestBytes()
                        .u16(2)
                        .properties(version, TestProperty.SUBSCRIPTION_ID.of(1))
                        .string("$share/g/+/#")
                        .u8(1)
                        .toPacket(0x82),
                new TestBytes()
                        .u16(3)
                        .properties(version, new TestBytes())
                        .string("a/#")
                        .toPacket(0xa2),
                new TestBytes().u16(1).toPacket(0x40),
                new TestBytes().toPacket(0xc0),
                new TestBytes().toPacket(0xe0));
    }

    @Override
    public boolean accepts(byte[] input) {
        return Reads.sameInAnySplit(input, this::read).stream().noneMatch(packet -> packet.startsWith(REJECTED));
    }

    private List<String> read(List<byte[]> reads) {
        PacketFramer framer = new PacketFramer();
        RecordedDevice device = new RecordedDevice();
        try {
            reads.forEach(read -> framer.read(read, 0, read.length, false, device));
        } catch (PacketException e) {
            device.packets.add(REJECTED + e.reason());
        }
        return device.packets;
    }

    private static String describe(MqttMessage packet) {
        if (packet instanceof MqttPublishMessage publish) {
            String topic = publish.variableHeader().topicName();
            String subject = Topics.toSubject(topic);
            if (subject != null) {
                assertThat(subject).doesNotContain(" ", "\t", "\r", "\n", "..");
                assertThat(Topics.toTopic(subject)).isEqualTo(topic);
            }
            String headers = MessageProperties.toHeaders(
                    0, false, publish.variableHeader().properties());
            assertThat(headers).doesNotContain("\r\n\r\n");
            return "PUBLISH " + subject + headers + ByteBufUtil.hexDump(publish.payload());
        }
        if (packet instanceof MqttSubscribeMessage subscribe) {
            return "SUBSCRIBE "
                    + subscribe.payload().topicSubscriptions().stream()
                            .map(each -> TopicFilter.parse(each.topicFilter()))
                            .toList();
        }
        return packet.fixedHeader().toString();
    }

    private final class RecordedDevice implements PacketFramer.Handler {

        private final List<String> packets = new ArrayList<>();
        private ProtocolLevel level = ProtocolLevel.DEFAULT;

        @Override
        public boolean isDecoding() {
            return true;
        }

        @Override
        public void announced(int firstByte, int size) {
            boolean isConnect = firstByte >> 4 == MqttMessageType.CONNECT.value();
            PacketException.require(isConnect == packets.isEmpty(), ReasonCode.PROTOCOL_ERROR, "CONNECT comes first");
        }

        @Override
        public void onPacket(byte[] bytes, int start, int body, int end) {
            if (packets.isEmpty()) {
                level = ProtocolLevel.of(bytes, body, end);
                byte[] connect = level.translateConnect(bytes, start, body, end);
                decode(connect, 0, connect.length);
            } else {
                bytes[start] = level.isV31() ? ProtocolLevel.translateFirstByte(bytes[start]) : bytes[start];
                decode(bytes, start, end);
            }
        }

        private void decode(byte[] bytes, int start, int end) {
            packets.add(describe((level.isV5() ? codecV5 : codecV3).decode(bytes, start, end)));
        }
    }
}
