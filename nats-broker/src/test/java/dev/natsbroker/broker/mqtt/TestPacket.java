package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A packet from the server. It is read without the server's codec, and a malformed one fails the test. */
public final class TestPacket {

    /** In the order of their numbers. */
    public enum Type {
        RESERVED,
        CONNECT,
        CONNACK,
        PUBLISH,
        PUBACK,
        PUBREC,
        PUBREL,
        PUBCOMP,
        SUBSCRIBE,
        SUBACK,
        UNSUBSCRIBE,
        UNSUBACK,
        PINGREQ,
        PINGRESP,
        DISCONNECT,
        AUTH
    }

    private static final List<Type> TYPES = List.of(Type.values());

    private final boolean version5;
    private final Type type;
    private final int flags;
    private final List<Integer> codes = new ArrayList<>();
    private final Map<TestProperty, List<Object>> properties = new EnumMap<>(TestProperty.class);
    private int id;
    private boolean sessionPresent;
    private String topic = "";
    private byte[] payload = {};

    TestPacket(int version, int firstByte, byte[] body) {
        version5 = version == MqttTestClient.V5;
        type = TYPES.get(firstByte >> 4);
        flags = firstByte & 0x0f;
        require(type == Type.PUBLISH || flags == (type == Type.PUBREL ? 2 : 0), "reserved flags");
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(body))) {
            readBody(in);
            require(in.available() == 0, "surplus bytes");
        } catch (IOException e) {
            throw new AssertionError("The server sent a truncated packet: " + this, e);
        }
    }

    /** The first byte of a packet of {@code type}, with the flags that the standard prescribes. */
    static int firstByte(Type type) {
        boolean flagged = type == Type.PUBREL || type == Type.SUBSCRIBE || type == Type.UNSUBSCRIBE;
        return (TYPES.indexOf(type) << 4) | (flagged ? 2 : 0);
    }

    private void readBody(DataInputStream in) throws IOException {
        switch (type) {
            case CONNACK -> readConnAck(in);
            case PUBLISH -> readPublish(in);
            case PUBACK, PUBREC, PUBREL, PUBCOMP -> {
                readId(in);
                readOptionalReason(in);
            }
            case SUBACK, UNSUBACK -> {
                readId(in);
                readProperties(in);
                while (in.available() > 0) {
                    codes.add(in.readUnsignedByte());
                }
            }
            case DISCONNECT -> {
                require(version5, "a type of version 5");
                readOptionalReason(in);
            }
            default -> require(type == Type.PINGRESP, "a type that only clients send");
        }
    }

    private void readConnAck(DataInputStream in) throws IOException {
        int acknowledgeFlags = in.readUnsignedByte();
        codes.add(in.readUnsignedByte());
        require(acknowledgeFlags <= (code() == 0 ? 1 : 0), "illegal acknowledge flags");
        sessionPresent = acknowledgeFlags == 1;
        readProperties(in);
    }

    private void readPublish(DataInputStream in) throws IOException {
        topic = TestBytes.readString(in);
        require(!topic.contains("+") && !topic.contains("#"), "a wildcard in the topic");
        require(qos() < 3 && (qos() > 0 || !dup()), "illegal flags");
        if (qos() > 0) {
            readId(in);
        }
        readProperties(in);
        payload = in.readAllBytes();
    }

    private void readId(DataInputStream in) throws IOException {
        id = in.readUnsignedShort();
        require(id != 0, "packet id 0");
    }

    private void readOptionalReason(DataInputStream in) throws IOException {
        codes.add(version5 && in.available() > 0 ? in.readUnsignedByte() : 0);
        if (in.available() > 0) {
            readProperties(in);
        }
    }

    private void readProperties(DataInputStream in) throws IOException {
        int length = version5 ? TestBytes.readVarInt(in) : 0;
        int behind = in.available() - length;
        while (in.available() > behind) {
            TestProperty property = TestProperty.withId(in.readUnsignedByte());
            boolean repeatable = property == TestProperty.USER_PROPERTY || property == TestProperty.SUBSCRIPTION_ID;
            require(repeatable || !properties.containsKey(property), property + " twice");
            properties.computeIfAbsent(property, key -> new ArrayList<>()).add(property.read(in));
        }
        require(in.available() == behind, "a wrong property length");
    }

    private void require(boolean condition, String fault) {
        if (!condition) {
            throw new AssertionError("The server sent a packet with " + fault + ": " + this);
        }
    }

    public Type type() {
        return type;
    }

    public int id() {
        return id;
    }

    /** The (first) return code or reason code. */
    public int code() {
        return codes.get(0);
    }

    public List<Integer> codes() {
        return codes;
    }

    public boolean sessionPresent() {
        return sessionPresent;
    }

    public String topic() {
        return topic;
    }

    public byte[] payload() {
        return payload;
    }

    public String text() {
        return new String(payload, UTF_8);
    }

    public int qos() {
        return (flags >> 1) & 3;
    }

    public boolean dup() {
        return (flags & 8) != 0;
    }

    public boolean retain() {
        return (flags & 1) != 0;
    }

    public @Nullable Object property(TestProperty property) {
        return properties(property).stream().findFirst().orElse(null);
    }

    public List<Object> properties(TestProperty property) {
        return properties.getOrDefault(property, List.of());
    }

    @Override
    public String toString() {
        return "%s flags=%x id=%d codes=%s %s %s %.80s".formatted(type, flags, id, codes, properties, topic, text());
    }
}
