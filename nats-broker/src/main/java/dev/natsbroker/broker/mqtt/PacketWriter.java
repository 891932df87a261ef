package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.link.Chunk;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.mqtt.message.MessageProperties;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.Topics;
import dev.natsbroker.broker.mqtt.packet.PacketCodec;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.PropertyValues;
import dev.natsbroker.broker.mqtt.packet.PublishFlags;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.session.OutboundPublish;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Sends packets to one client. The frequent ones are written in place, all others by the codec. Owned by the event loop. */
final class PacketWriter {

    /** The most topic aliases in each direction. */
    static final int ALIASES_MAX = 64;

    private static final int ACK_BYTES = 4;
    private static final int REASON_LENGTH_MAX = 200;
    private static final byte[] PING_RESPONSE = {(byte) (MqttMessageType.PINGRESP.value() << 4), 0};

    private final ClientConnection connection;
    private final PacketCodec codec;
    private final MqttLoop loop;
    private final PacketTrace trace;
    private final boolean isV5;
    private final long packetMax;
    private final int aliasesMax;
    private final Map<String, Integer> aliases;
    private int aliasBytes;

    /** @param requested the properties of the client's CONNECT */
    PacketWriter(
            ClientConnection connection,
            LoopResources resources,
            PacketTrace trace,
            boolean isV5,
            MqttProperties requested) {
        this.connection = connection;
        this.codec = resources.codec(isV5);
        this.loop = resources.loop();
        this.trace = trace;
        this.isV5 = isV5;
        this.packetMax = PropertyValues.number(requested, MqttProperties.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE);
        this.aliasesMax =
                (int) Math.min(ALIASES_MAX, PropertyValues.number(requested, MqttProperties.TOPIC_ALIAS_MAXIMUM, 0));
        this.aliases = aliasesMax == 0 ? Map.of() : new HashMap<>();
    }

    boolean isV5() {
        return isV5;
    }

    /** Any thread. */
    boolean isTraced() {
        return trace.isOn();
    }

    boolean usesAliases() {
        return aliasesMax > 0;
    }

    /** Sends a packet, unless the connection is closing. */
    void send(MqttMessage packet) {
        if (!connection.isClosing()) {
            trySend(packet);
        }
    }

    /** Sends the CONNACK, which unlike other packets cannot be left out if it is too large. */
    void accept(MqttConnAckMessage connAck) {
        if (isV5) {
            PacketException.require(
                    trySend(connAck),
                    ReasonCode.PACKET_TOO_LARGE,
                    "the client's maximum packet size is too small for the CONNACK");
        } else {
            trace.out(connAck);
            connection.send(plainConnAck(connAck.variableHeader().isSessionPresent(), 0));
        }
    }

    private static byte[] plainConnAck(boolean isSessionPresent, int returnCode) {
        return new byte[] {
            (byte) (MqttMessageType.CONNACK.value() << 4), 2, (byte) (isSessionPresent ? 1 : 0), (byte) returnCode
        };
    }

    private boolean trySend(MqttMessage packet) {
        byte[] bytes = codec.encode(packet);
        if (bytes.length <= packetMax) {
            trace.out(packet);
            connection.send(bytes);
        }
        return bytes.length <= packetMax;
    }

    void pingResponse() {
        if (!connection.isClosing()) {
            trace.out("PINGRESP");
            connection.send(PING_RESPONSE);
        }
    }

    /** Sends a PUBACK, PUBREC, PUBREL or PUBCOMP; version 3.1.1 has no reason. */
    void acknowledge(MqttMessageType type, int packetId, ReasonCode reason) {
        MqttQoS flags = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        if (isV5 && reason != ReasonCode.SUCCESS) {
            send(new MqttMessage(
                    new MqttFixedHeader(type, false, flags, false, 0),
                    new MqttPubReplyMessageVariableHeader(
                            packetId, (byte) reason.code(), MqttProperties.NO_PROPERTIES)));
        } else if (!connection.isClosing()) {
            if (trace.isOn()) {
                trace.out(type + " pi=" + packetId);
            }
            connection
                    .link()
                    .staged()
                    .beginControl(ACK_BYTES)
                    .putFour(type.value() << 28 | flags.value() << 25 | Short.BYTES << 16 | packetId);
        }
    }

    /** Sends a CONNACK with an error, if the version has one for it. */
    void refuse(ReasonCode reason, String problem) {
        int code = isV5 ? reason.inConnAck().code() : reason.inConnAck().returnCode();
        if (isV5) {
            sendWithReason(
                    problem,
                    properties -> MqttMessageBuilders.connAck()
                            .returnCode(MqttConnectReturnCode.valueOf((byte) code))
                            .properties(properties)
                            .build());
        } else if (code > 0) {
            trace.out("CONNACK sp=false rc=" + code);
            connection.send(plainConnAck(false, code));
        }
    }

    /** Sends a DISCONNECT, which only version 5 allows a server. */
    void disconnect(ReasonCode reason, String problem) {
        if (isV5) {
            sendWithReason(
                    problem,
                    properties -> MqttMessageBuilders.disconnect()
                            .reasonCode((byte) reason.inDisconnect().code())
                            .properties(properties)
                            .build());
        }
    }

    private void sendWithReason(String problem, Function<MqttProperties, MqttMessage> packet) {
        MqttProperties properties = new MqttProperties();
        properties.add(new StringProperty(MqttProperties.REASON_STRING, printable(problem)));
        if (!trySend(packet.apply(properties))) {
            trySend(packet.apply(MqttProperties.NO_PROPERTIES));
        }
    }

    /** A problem may quote what the client has sent. */
    static String printable(String problem) {
        return problem.substring(0, Math.min(problem.length(), REASON_LENGTH_MAX))
                .replaceAll("\\P{Print}", "?");
    }

    /** Sends a PUBLISH; returns false if it has expired, is too large for the client, or has no topic. */
    boolean publish(OutboundPublish publish) {
        Publication message = publish.message();
        String topic = Topics.toTopic(message.subject());
        long now = message.expires() ? loop.nowMillis() : 0;
        if (!publish.dup() && now != 0 && message.secondsLeft(now) <= 0) {
            dropped(RefusalCause.MQTT_MESSAGE_EXPIRED, message.subject(), "has expired");
            return false;
        }
        if (topic == null || !write(publish, topic, now)) {
            droppedUnfit(message.subject());
            return false;
        }
        trace.out(publish, topic);
        if (publish.dup()) {
            loop.count(MqttCounters.Event.RESENT);
        }
        return true;
    }

    /** Counts a message that is too large for the client, or has no topic. Any thread. */
    void droppedUnfit(String subject) {
        dropped(
                RefusalCause.MQTT_MESSAGE_UNFIT,
                subject,
                "exceeds the client's maximum packet size, or has no valid topic");
    }

    private void dropped(RefusalCause cause, String subject, String why) {
        loop.count(MqttCounters.Event.DROPPED);
        connection.refused(Level.DEBUG, cause.of("Dropped a message on " + Subjects.quote(subject) + " that " + why));
    }

    private boolean write(OutboundPublish publish, String topic, long nowMillis) {
        if (usesAliases() && writeWithAlias(publish, topic, nowMillis)) {
            return true;
        }
        if (isV5) {
            MqttProperties properties = propertiesOf(publish, nowMillis);
            if (!properties.listAll().isEmpty()) {
                return writeWithProperties(publish, topic, properties);
            }
        }
        byte[] name = topic.getBytes(UTF_8);
        byte[] payload = publish.message().payload();
        if (!fits(name.length, publish.packetId(), payload.length)) {
            return false;
        }
        int flags = PublishFlags.of(publish.qos(), publish.retain(), publish.dup());
        begin(connection.link().staged(), flags, name, name.length, publish.packetId(), payload.length)
                .put(payload, 0, payload.length);
        return true;
    }

    /** The first topics get an alias for the whole connection. Returns false if there is none left, or the packet is too large with it. */
    private boolean writeWithAlias(OutboundPublish publish, String topic, long nowMillis) {
        int alias = aliases.getOrDefault(topic, aliases.size() + 1);
        if (alias > aliasesMax) {
            return false;
        }
        MqttProperties properties = propertiesOf(publish, nowMillis);
        properties.add(new IntegerProperty(MqttProperties.TOPIC_ALIAS, alias));
        boolean isSent = writeWithProperties(publish, alias <= aliases.size() ? "" : topic, properties);
        if (isSent) {
            aliasBytes += aliases.put(topic, alias) == null ? topic.length() : 0;
        }
        return isSent;
    }

    private static MqttProperties propertiesOf(OutboundPublish publish, long nowMillis) {
        MqttProperties properties = MessageProperties.of(publish.message(), nowMillis);
        publish.subscriptionIds()
                .forEach(id -> properties.add(new IntegerProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER, id)));
        return properties;
    }

    private boolean writeWithProperties(OutboundPublish publish, String topic, MqttProperties properties) {
        byte[] payload = publish.message().payload();
        byte[] bytes = codec.encode(new MqttPublishMessage(
                new MqttFixedHeader(
                        MqttMessageType.PUBLISH, publish.dup(), MqttQoS.valueOf(publish.qos()), publish.retain(), 0),
                new MqttPublishVariableHeader(topic, publish.packetId(), properties),
                Unpooled.wrappedBuffer(payload)));
        if (bytes.length > packetMax) {
            return false;
        }
        connection.link().staged().beginMessage(bytes.length, payload.length).put(bytes, 0, bytes.length);
        return true;
    }

    /** Whether the client accepts a PUBLISH without properties. Any thread. */
    boolean fits(int topicLength, int packetId, int payloadLength) {
        return sizeOf(remainingLength(topicLength, packetId, payloadLength)) <= packetMax;
    }

    /** Writes a PUBLISH without properties up to its payload, which the caller puts into the returned chunk. Any thread. */
    Chunk begin(Staging target, int flags, byte[] topic, int topicLength, int packetId, int payloadLength) {
        int remaining = remainingLength(topicLength, packetId, payloadLength);
        Chunk chunk = target.beginMessage(sizeOf(remaining), payloadLength);
        chunk.put((char) flags);
        for (; remaining > 0x7f; remaining >>>= 7) {
            chunk.put((char) (remaining | 0x80));
        }
        chunk.put((char) remaining);
        chunk.putTwo(topicLength);
        chunk.put(topic, 0, topicLength);
        if (packetId != 0) {
            chunk.putTwo(packetId);
        }
        if (isV5) {
            chunk.put((char) 0);
        }
        return chunk;
    }

    private int remainingLength(int topicLength, int packetId, int payloadLength) {
        return Short.BYTES + topicLength + (packetId == 0 ? 0 : Short.BYTES) + (isV5 ? 1 : 0) + payloadLength;
    }

    private static int sizeOf(int remainingLength) {
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(remainingLength);
        return 1 + (bits + 6) / 7 + remainingLength;
    }

    /** The length of the topics that have an alias. */
    int aliasBytes() {
        return aliasBytes;
    }
}
