package dev.natsbroker.broker.mqtt.packet;

import static dev.natsbroker.broker.mqtt.packet.PacketException.require;
import static dev.natsbroker.broker.mqtt.packet.ReasonCode.MALFORMED_PACKET;
import static dev.natsbroker.broker.mqtt.packet.ReasonCode.PROTOCOL_ERROR;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.util.Arrays;
import java.util.Set;

/** Rejects what Netty's decoder lets through, and what its result no longer shows: reserved bits, surplus bytes, repeated and misplaced properties. */
final class PacketCheck {

    private static final long OF_MESSAGE = setOf(
            MqttProperties.PAYLOAD_FORMAT_INDICATOR,
            MqttProperties.PUBLICATION_EXPIRY_INTERVAL,
            MqttProperties.CONTENT_TYPE,
            MqttProperties.RESPONSE_TOPIC,
            MqttProperties.CORRELATION_DATA);
    private static final long OF_PUBLISH =
            OF_MESSAGE | setOf(MqttProperties.TOPIC_ALIAS, MqttProperties.SUBSCRIPTION_IDENTIFIER);
    private static final long OF_WILL = OF_MESSAGE | setOf(MqttProperties.WILL_DELAY_INTERVAL);
    private static final long OF_CONNECT = setOf(
            MqttProperties.SESSION_EXPIRY_INTERVAL,
            MqttProperties.RECEIVE_MAXIMUM,
            MqttProperties.MAXIMUM_PACKET_SIZE,
            MqttProperties.TOPIC_ALIAS_MAXIMUM,
            MqttProperties.REQUEST_RESPONSE_INFORMATION,
            MqttProperties.REQUEST_PROBLEM_INFORMATION,
            MqttProperties.AUTHENTICATION_METHOD,
            MqttProperties.AUTHENTICATION_DATA);
    private static final long OF_SUBSCRIBE = setOf(MqttProperties.SUBSCRIPTION_IDENTIFIER);
    private static final long OF_ACK = setOf(MqttProperties.REASON_STRING);
    private static final long OF_DISCONNECT =
            OF_ACK | setOf(MqttProperties.SESSION_EXPIRY_INTERVAL, MqttProperties.SERVER_REFERENCE);

    private static final Set<Integer> REASONS_FOR_PUBLISH = Set.of(0, 0x10, 0x80, 0x83, 0x87, 0x90, 0x91, 0x97, 0x99);
    private static final Set<Integer> REASONS_FOR_RELEASE = Set.of(0, 0x92);
    private static final Set<Integer> REASONS_TO_DISCONNECT =
            Set.of(0, 0x04, 0x80, 0x81, 0x82, 0x83, 0x90, 0x93, 0x94, 0x95, 0x96, 0x97, 0x98, 0x99);

    private static final int WILL = 0x04;
    private static final int WILL_QOS = 0x18;
    private static final int WILL_RETAIN = 0x20;
    private static final int PASSWORD = 0x40;
    private static final int USER = 0x80;

    private final ByteBuf in;
    private final boolean isV5;

    private PacketCheck(ByteBuf in, boolean isV5) {
        this.in = in;
        this.isV5 = isV5;
    }

    /** @throws PacketException unless a client may send this packet */
    static void check(ByteBuf packet, boolean isV5) {
        try {
            new PacketCheck(packet.duplicate(), isV5).packet();
        } catch (IndexOutOfBoundsException e) {
            throw new PacketException(MALFORMED_PACKET, "a field ends beyond its packet");
        }
    }

    private void packet() {
        int first = in.readUnsignedByte();
        variableInteger();
        require(first >> 4 != 0, MALFORMED_PACKET, "packet type 0 is reserved");
        MqttMessageType type = MqttMessageType.valueOf(first >> 4);
        switch (type) {
            case CONNECT -> connect();
            case PUBLISH -> publish(first);
            case PUBACK, PUBREC -> acknowledgement(REASONS_FOR_PUBLISH);
            case PUBREL, PUBCOMP -> acknowledgement(REASONS_FOR_RELEASE);
            case SUBSCRIBE -> filters(true);
            case UNSUBSCRIBE -> filters(false);
            case DISCONNECT -> reason(REASONS_TO_DISCONNECT, OF_DISCONNECT);
            case PINGREQ -> {}
            default -> throw new PacketException(PROTOCOL_ERROR, type + " is not expected from this client");
        }
        require(!in.isReadable(), MALFORMED_PACKET, "the packet has surplus bytes");
    }

    private void connect() {
        skipField();
        int flags = in.skipBytes(1).readUnsignedByte();
        in.skipBytes(Short.BYTES);
        require(
                (flags & WILL) != 0 || (flags & (WILL_QOS | WILL_RETAIN)) == 0,
                MALFORMED_PACKET,
                "will QoS or will retain is set without a will");
        require((flags & WILL_QOS) != WILL_QOS, MALFORMED_PACKET, "the will has QoS 3");
        require(isV5 || (flags & (USER | PASSWORD)) != PASSWORD, MALFORMED_PACKET, "a password needs a user name");
        properties(OF_CONNECT);
        skipField();
        if ((flags & WILL) != 0) {
            properties(OF_WILL);
            skipField();
            skipField();
        }
        for (int i = 0; i < Integer.bitCount(flags & (USER | PASSWORD)); i++) {
            skipField();
        }
    }

    private void publish(int first) {
        skipField();
        if (PublishFlags.qos(first) > 0) {
            in.skipBytes(Short.BYTES);
        } else {
            require((first & PublishFlags.DUP) == 0, MALFORMED_PACKET, "DUP is set with QoS 0");
        }
        require(
                (properties(OF_PUBLISH) & OF_SUBSCRIBE) == 0,
                PROTOCOL_ERROR,
                "a client must not publish with a subscription identifier");
        in.skipBytes(in.readableBytes());
    }

    private void filters(boolean withOptions) {
        in.skipBytes(Short.BYTES);
        properties(withOptions ? OF_SUBSCRIBE : 0);
        require(in.isReadable(), PROTOCOL_ERROR, "the packet has no topic filter");
        int reservedBits = isV5 ? 0xc0 : 0xfc;
        while (in.isReadable()) {
            skipField();
            require(
                    !withOptions || (in.readByte() & reservedBits) == 0,
                    MALFORMED_PACKET,
                    "reserved bits of the subscription options are set");
        }
    }

    private void acknowledgement(Set<Integer> reasons) {
        in.skipBytes(Short.BYTES);
        reason(reasons, OF_ACK);
    }

    private void reason(Set<Integer> reasons, long allowedProperties) {
        if (!isV5 || !in.isReadable()) {
            return;
        }
        int code = in.readUnsignedByte();
        if (in.isReadable()) {
            properties(allowedProperties);
        }
        if (!reasons.contains(code)) {
            throw new PacketException(
                    PROTOCOL_ERROR, "reason code 0x" + Integer.toHexString(code) + " does not belong to this packet");
        }
    }

    /** Returns the set of those that are present. */
    private long properties(long allowed) {
        int length = isV5 ? variableInteger() : 0;
        int end = in.readerIndex() + length;
        long seen = 0;
        while (in.readerIndex() < end) {
            int id = variableInteger();
            if (id != MqttProperties.USER_PROPERTY) {
                if (id >= Long.SIZE || (allowed & (1L << id)) == 0) {
                    throw new PacketException(MALFORMED_PACKET, "property " + id + " does not belong to this packet");
                }
                if ((seen & (1L << id)) != 0) {
                    throw new PacketException(PROTOCOL_ERROR, "property " + id + " is given twice");
                }
                seen |= 1L << id;
            }
            value(id);
        }
        require(in.readerIndex() == end, MALFORMED_PACKET, "a property ends beyond the property length");
        return seen;
    }

    private void value(int id) {
        switch (id) {
            case MqttProperties.PAYLOAD_FORMAT_INDICATOR,
                    MqttProperties.REQUEST_PROBLEM_INFORMATION,
                    MqttProperties.REQUEST_RESPONSE_INFORMATION ->
                require(in.readUnsignedByte() <= 1, PROTOCOL_ERROR, "a property that is a flag must be 0 or 1");
            case MqttProperties.RECEIVE_MAXIMUM ->
                require(in.readShort() != 0, PROTOCOL_ERROR, "the receive maximum is 0");
            case MqttProperties.MAXIMUM_PACKET_SIZE ->
                require(in.readInt() != 0, PROTOCOL_ERROR, "the maximum packet size is 0");
            case MqttProperties.SUBSCRIPTION_IDENTIFIER ->
                require(variableInteger() != 0, PROTOCOL_ERROR, "the subscription identifier is 0");
            case MqttProperties.TOPIC_ALIAS ->
                require(in.readShort() != 0, ReasonCode.TOPIC_ALIAS_INVALID, "the topic alias is 0");
            case MqttProperties.TOPIC_ALIAS_MAXIMUM -> in.skipBytes(Short.BYTES);
            case MqttProperties.PUBLICATION_EXPIRY_INTERVAL,
                    MqttProperties.SESSION_EXPIRY_INTERVAL,
                    MqttProperties.WILL_DELAY_INTERVAL -> in.skipBytes(Integer.BYTES);
            case MqttProperties.USER_PROPERTY -> {
                skipField();
                skipField();
            }
            default -> skipField();
        }
    }

    private void skipField() {
        in.skipBytes(in.readUnsignedShort());
    }

    private int variableInteger() {
        int value = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            byte digit = in.readByte();
            value |= (digit & 0x7f) << (7 * i);
            if (digit >= 0) {
                require(digit > 0 || i == 0, MALFORMED_PACKET, "a variable byte integer is not minimal");
                return value;
            }
        }
        throw new PacketException(MALFORMED_PACKET, "a variable byte integer has more than four bytes");
    }

    private static long setOf(int... ids) {
        return Arrays.stream(ids).mapToLong(id -> 1L << id).sum();
    }
}
