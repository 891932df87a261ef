package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientSettings;
import dev.natsbroker.broker.connection.Secrets;
import dev.natsbroker.broker.mqtt.message.TopicFilter;
import dev.natsbroker.broker.mqtt.packet.PacketCodec;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ProtocolLevel;
import dev.natsbroker.broker.mqtt.packet.PublishFlags;
import dev.natsbroker.broker.mqtt.session.OutboundPublish;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.subject.Subjects;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttSubscribePayload;
import io.netty.handler.codec.mqtt.MqttUnsubscribePayload;
import org.jspecify.annotations.Nullable;

/** Logs the packets of one client for {@code -V}, in the format of nats-server. Owned by the event loop, except where noted. */
final class PacketTrace {

    private static final String IN = "<<- ";
    private static final String OUT = "->> ";

    private final ClientConnection connection;
    private final ServerLog log;
    private volatile boolean isOn;

    PacketTrace(ClientConnection connection, ServerLog log) {
        this.connection = connection;
        this.log = log;
        this.isOn = connection.settings().trace();
    }

    void settingsChanged() {
        isOn = connection.settings().trace();
    }

    /** Any thread. */
    boolean isOn() {
        return isOn;
    }

    void connect(MqttConnectMessage packet, ProtocolLevel level) {
        if (!isOn) {
            return;
        }
        MqttConnectVariableHeader header = packet.variableHeader();
        MqttConnectPayload payload = packet.payload();
        String will = " will=(topic=" + payload.willTopic() + " QoS=" + header.willQos() + " retain="
                + header.isWillRetain() + ')';
        write(
                IN,
                "CONNECT clientID=" + payload.clientIdentifier()
                        + " keepAlive=" + header.keepAliveTimeSeconds() + 's'
                        + (header.isWillFlag() ? will : "")
                        + (header.isCleanSession() ? " clean" : "")
                        + (header.hasUserName() ? " username=" + payload.userName() : "")
                        + (header.hasPassword() ? " password=****" : "")
                        + " level=" + level.version().protocolLevel()
                        + (level.isBridge() ? " bridge" : ""));
    }

    /** Decodes the packet for the trace alone, so that its handling is the same as without one. */
    void in(PacketCodec codec, byte[] bytes, int start, int end) {
        try {
            packet(IN, codec.decode(bytes, start, end));
        } catch (PacketException invalid) {
            write(IN, "packet of type " + ((bytes[start] & 0xff) >> 4) + ": " + invalid.getMessage());
        }
    }

    void out(MqttMessage packet) {
        if (isOn) {
            packet(OUT, packet);
        }
    }

    /** For a packet that is written without the codec. */
    void out(String description) {
        if (isOn) {
            write(OUT, description);
        }
    }

    void out(OutboundPublish publish, String topic) {
        if (isOn) {
            int flags = PublishFlags.of(publish.qos(), publish.retain(), publish.dup());
            publish(OUT, topic, flags, publish.packetId(), publish.message().payload());
        }
    }

    private void packet(String direction, MqttMessage packet) {
        MqttFixedHeader header = packet.fixedHeader();
        if (packet instanceof MqttPublishMessage publish) {
            publish(
                    direction,
                    publish.variableHeader().topicName(),
                    PublishFlags.of(header.qosLevel().value(), header.isRetain(), header.isDup()),
                    publish.variableHeader().packetId(),
                    ByteBufUtil.getBytes(publish.payload()));
        } else {
            write(direction, header.messageType() + entriesOf(packet.payload()) + fieldsOf(packet.variableHeader()));
        }
    }

    private static String entriesOf(@Nullable Object payload) {
        if (payload instanceof MqttSubscribePayload subscribe) {
            return " "
                    + subscribe.topicSubscriptions().stream()
                            .map(each -> withSubject(each.topicFilter()) + " QoS="
                                    + each.qualityOfService().value())
                            .toList();
        }
        if (payload instanceof MqttUnsubscribePayload unsubscribe) {
            return " "
                    + unsubscribe.topics().stream()
                            .map(PacketTrace::withSubject)
                            .toList();
        }
        return payload instanceof MqttSubAckPayload subAck ? " rc=" + subAck.grantedQoSLevels() : "";
    }

    private static String withSubject(String filter) {
        TopicFilter parsed = TopicFilter.parse(filter);
        return filter + " (" + (parsed == null ? "invalid" : parsed.subjects().get(0)) + ')';
    }

    private static String fieldsOf(@Nullable Object header) {
        if (header instanceof MqttConnAckVariableHeader connAck) {
            return " sp=" + connAck.isSessionPresent()
                    + reason(connAck.connectReturnCode().byteValue());
        }
        if (header instanceof MqttPubReplyMessageVariableHeader reply && reply.reasonCode() != 0) {
            return " pi=" + reply.messageId() + reason(reply.reasonCode());
        }
        if (header instanceof MqttMessageIdVariableHeader id) {
            return " pi=" + id.messageId();
        }
        return header instanceof MqttReasonCodeAndPropertiesVariableHeader end && end.reasonCode() != 0
                ? reason(end.reasonCode())
                : "";
    }

    private static String reason(byte code) {
        return " rc=" + Byte.toUnsignedInt(code);
    }

    private void publish(String direction, String topic, int flags, int packetId, byte[] payload) {
        int qos = PublishFlags.qos(flags);
        write(
                direction,
                "PUBLISH " + topic + " dup=" + ((flags & PublishFlags.DUP) != 0) + " QoS=" + qos + " retain="
                        + ((flags & PublishFlags.RETAIN) != 0) + " size=" + payload.length
                        + (qos > 0 ? " pi=" + packetId : ""));
        ClientSettings settings = connection.settings();
        if (payload.length > 0 && !settings.traceHeaders()) {
            int max = settings.maxTracedBytes();
            boolean isCut = max > 0 && payload.length > max;
            String quoted = Subjects.quote(payload, 0, isCut ? max : payload.length);
            String shown = isCut ? quoted.substring(0, quoted.length() - 1) + "...\"" : quoted;
            log.trace(connection.label() + direction + "MSG_PAYLOAD: [" + Secrets.redactTraffic(shown) + ']');
        }
    }

    /** A topic or a name may hold a line break. */
    private void write(String direction, String description) {
        log.trace(connection.label() + direction + '[' + description.replaceAll("\\p{Cc}", "?") + ']');
    }
}
