package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;

/**
 * The properties of MQTT 5. A number is an {@code Integer} (-1 for 0xffffffff), binary data a {@code String} with a
 * character for each byte, and a user property a {@code Map.Entry}.
 */
public enum TestProperty {
    PAYLOAD_FORMAT(0x01, Kind.U8),
    MESSAGE_EXPIRY(0x02, Kind.U32),
    CONTENT_TYPE(0x03, Kind.STRING),
    RESPONSE_TOPIC(0x08, Kind.STRING),
    CORRELATION_DATA(0x09, Kind.BINARY),
    SUBSCRIPTION_ID(0x0b, Kind.VAR_INT),
    SESSION_EXPIRY(0x11, Kind.U32),
    ASSIGNED_CLIENT_ID(0x12, Kind.STRING),
    SERVER_KEEP_ALIVE(0x13, Kind.U16),
    AUTHENTICATION_METHOD(0x15, Kind.STRING),
    AUTHENTICATION_DATA(0x16, Kind.BINARY),
    REQUEST_PROBLEM_INFORMATION(0x17, Kind.U8),
    WILL_DELAY(0x18, Kind.U32),
    REQUEST_RESPONSE_INFORMATION(0x19, Kind.U8),
    RESPONSE_INFORMATION(0x1a, Kind.STRING),
    SERVER_REFERENCE(0x1c, Kind.STRING),
    REASON_STRING(0x1f, Kind.STRING),
    RECEIVE_MAXIMUM(0x21, Kind.U16),
    TOPIC_ALIAS_MAXIMUM(0x22, Kind.U16),
    TOPIC_ALIAS(0x23, Kind.U16),
    MAXIMUM_QOS(0x24, Kind.U8),
    RETAIN_AVAILABLE(0x25, Kind.U8),
    USER_PROPERTY(0x26, Kind.PAIR),
    MAXIMUM_PACKET_SIZE(0x27, Kind.U32),
    WILDCARDS_AVAILABLE(0x28, Kind.U8),
    SUBSCRIPTION_IDS_AVAILABLE(0x29, Kind.U8),
    SHARED_SUBSCRIPTIONS_AVAILABLE(0x2a, Kind.U8);

    private enum Kind {
        U8,
        U16,
        U32,
        VAR_INT,
        STRING,
        BINARY,
        PAIR
    }

    private final int id;
    private final Kind kind;

    TestProperty(int id, Kind kind) {
        this.id = id;
        this.kind = kind;
    }

    static TestProperty withId(int id) {
        return Arrays.stream(values())
                .filter(property -> property.id == id)
                .findFirst()
                .orElseThrow(() -> new AssertionError("The server sent the unknown property " + id));
    }

    /** This property with {@code value}, encoded. */
    public TestBytes of(Object value) {
        TestBytes out = new TestBytes().u8(id);
        return switch (kind) {
            case U8 -> out.u8(((Number) value).intValue());
            case U16 -> out.u16(((Number) value).intValue());
            case U32 -> out.u32(((Number) value).intValue());
            case VAR_INT -> out.varInt(((Number) value).intValue());
            case STRING -> out.string((String) value);
            case BINARY -> out.binary(((String) value).getBytes(ISO_8859_1));
            case PAIR -> {
                Map.Entry<?, ?> pair = (Map.Entry<?, ?>) value;
                yield out.string((String) pair.getKey()).string((String) pair.getValue());
            }
        };
    }

    Object read(DataInput in) throws IOException {
        return switch (kind) {
            case U8 -> in.readUnsignedByte();
            case U16 -> in.readUnsignedShort();
            case U32 -> in.readInt();
            case VAR_INT -> TestBytes.readVarInt(in);
            case STRING -> TestBytes.readString(in);
            case BINARY -> new String(TestBytes.readBinary(in), ISO_8859_1);
            case PAIR -> Map.entry(TestBytes.readString(in), TestBytes.readString(in));
        };
    }
}
