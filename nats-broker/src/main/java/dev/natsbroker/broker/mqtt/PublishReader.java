package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.mqtt.message.MessageProperties;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.Sparkplug;
import dev.natsbroker.broker.mqtt.message.Topics;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.PacketFramer;
import dev.natsbroker.broker.mqtt.packet.PropertyValues;
import dev.natsbroker.broker.mqtt.packet.PublishFlags;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the PUBLISH packets of one client. One with QoS 0 and without flags or properties is routed without allocating. Owned by the event loop. */
final class PublishReader {

    private static final byte[] PLAIN_HEADERS = MqttHeaders.block(MqttHeaders.line(MqttHeaders.QOS, 0));

    /** The headers of a message without properties, by its QoS and retain flag. */
    private static final List<String> HEADERS_BY_FLAGS = IntStream.range(0, PublishFlags.DUP)
            .mapToObj(flags -> MessageProperties.toHeaders(
                    PublishFlags.qos(flags), (flags & PublishFlags.RETAIN) != 0, MqttProperties.NO_PROPERTIES))
            .toList();

    private final Device device;
    private final PublishPipeline pipeline;
    private final String clientHash;
    private @Nullable Map<Long, String> subjectsByAlias;
    private int aliasBytes;
    private int messages;
    private int storedMessages;
    private long payloadBytes;

    PublishReader(Device device, PublishPipeline pipeline, String clientHash) {
        this.device = device;
        this.pipeline = pipeline;
        this.clientHash = clientHash;
    }

    /** Handles a valid PUBLISH without properties; returns false for any other, which needs the codec. */
    boolean tryInPlace(byte[] bytes, int flags, int body, int end) {
        int qos = PublishFlags.qos(flags);
        if (end - body < Short.BYTES || qos > 2 || (flags & PublishFlags.DUP) != 0) {
            return false;
        }
        boolean isV5 = device.writer().isV5();
        int topicEnd = body + Short.BYTES + PacketFramer.twoBytes(bytes, body);
        int payload = topicEnd + (qos > 0 ? Short.BYTES : 0) + (isV5 ? 1 : 0);
        if (payload > end || (isV5 && bytes[payload - 1] != 0)) {
            return false;
        }
        byte[] subject = device.resources().subjectBuffer(topicEnd - body - Short.BYTES);
        int length = Topics.toSubject(bytes, body + Short.BYTES, topicEnd, subject);
        int packetId = qos > 0 ? PacketFramer.twoBytes(bytes, topicEnd) : 0;
        if (length < 0 || (qos > 0 && packetId == 0)) {
            return false;
        }
        device.guard().requireSubject(length);
        boolean isWithinRate = count(qos, end - payload);
        if (flags == PublishFlags.PLAIN
                && isWithinRate
                && pipeline.isAllRouted()
                && !Sparkplug.isInNamespace(subject, length)) {
            route(device.loop()
                    .outbound()
                    .to(subject, 0, length)
                    .openBody(PLAIN_HEADERS.length, end - payload)
                    .put(PLAIN_HEADERS)
                    .put(bytes, payload, end - payload)
                    .close()
                    .view());
        } else {
            submit(
                    new Publication(
                            new String(subject, 0, length, UTF_8),
                            qos,
                            HEADERS_BY_FLAGS.get(flags - PublishFlags.PLAIN),
                            Arrays.copyOfRange(bytes, payload, end)),
                    packetId,
                    isWithinRate);
        }
        return true;
    }

    private void route(Message message) {
        Message admitted = device.guard().admit(message);
        if (admitted != null) {
            device.stores().client.route(admitted, device.connection());
        }
    }

    void read(MqttPublishMessage packet) {
        MqttProperties properties = packet.variableHeader().properties();
        int qos = packet.fixedHeader().qosLevel().value();
        byte[] payload = ByteBufUtil.getBytes(packet.payload());
        Publication message = new Publication(
                        subjectOf(packet.variableHeader()),
                        qos,
                        MessageProperties.toHeaders(qos, packet.fixedHeader().isRetain(), properties),
                        payload)
                .expiringIn(
                        PropertyValues.number(
                                properties, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, Publication.NEVER),
                        device.loop().nowMillis());
        submit(
                message,
                packet.variableHeader().packetId(),
                count(qos, payload.length + message.headers().length()));
    }

    private String subjectOf(MqttPublishVariableHeader header) {
        long alias = PropertyValues.number(header.properties(), MqttProperties.TOPIC_ALIAS, 0);
        PacketException.require(
                alias <= PacketWriter.ALIASES_MAX,
                ReasonCode.TOPIC_ALIAS_INVALID,
                "the topic alias exceeds " + PacketWriter.ALIASES_MAX);
        if (header.topicName().isEmpty()) {
            String known = subjectsByAlias == null ? null : subjectsByAlias.get(alias);
            PacketException.require(
                    known != null,
                    ReasonCode.PROTOCOL_ERROR,
                    "the topic name is empty, and there is no known topic alias");
            return Objects.requireNonNull(known);
        }
        String subject = device.guard().subjectOf(header.topicName());
        if (alias > 0) {
            subjectsByAlias = Objects.requireNonNullElseGet(subjectsByAlias, HashMap::new);
            aliasBytes += subject.length()
                    - Objects.requireNonNullElse(subjectsByAlias.put(alias, subject), "")
                            .length();
        }
        return subject;
    }

    private void submit(Publication read, int packetId, boolean isWithinRate) {
        boolean needsPublisher = device.protocol().level().hasNoLocal() && (read.qos() > 0 || read.hasRetainFlag());
        Publication message = needsPublisher ? read.with(MqttHeaders.line(MqttHeaders.CLIENT, clientHash)) : read;
        if (isWithinRate) {
            pipeline.publish(message, packetId);
        } else {
            device.connection()
                    .throttle()
                    .defer(() -> device.protocol().guarded(() -> pipeline.publish(message, packetId)));
        }
    }

    /** Returns whether the rate limits let the message pass now. */
    private boolean count(int qos, int size) {
        messages++;
        payloadBytes += size;
        if (qos > 0) {
            storedMessages++;
            device.loop().count(qos == 1 ? MqttCounters.Event.RECEIVED_QOS1 : MqttCounters.Event.RECEIVED_QOS2);
        }
        return device.connection().throttle().admit(size);
    }

    /** Adds the messages of a read to the counters in one step. */
    void flushCounts() {
        if (messages > 0) {
            device.connection().countReceived(messages, payloadBytes);
            device.loop().count(MqttCounters.Event.RECEIVED_QOS0, messages - storedMessages);
            messages = 0;
            storedMessages = 0;
            payloadBytes = 0;
        }
    }

    /** The length of the topics that have an alias. */
    int aliasBytes() {
        return aliasBytes;
    }
}
