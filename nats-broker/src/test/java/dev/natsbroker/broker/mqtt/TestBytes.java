package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;

/** The data types of MQTT. Nothing is checked on writing, so that tests can build illegal packets. */
public final class TestBytes {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    public TestBytes u8(int value) {
        out.write(value);
        return this;
    }

    public TestBytes u16(int value) {
        return u8(value >> 8).u8(value);
    }

    public TestBytes u32(int value) {
        return u16(value >> 16).u16(value);
    }

    public TestBytes varInt(int value) {
        return value < 0x80 ? u8(value) : u8(value | 0x80).varInt(value >> 7);
    }

    public TestBytes raw(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    public TestBytes binary(byte[] bytes) {
        return u16(bytes.length).raw(bytes);
    }

    public TestBytes string(String text) {
        return binary(text.getBytes(UTF_8));
    }

    /** Writes nothing before version 5. */
    public TestBytes properties(int version, TestBytes properties) {
        return version == MqttTestClient.V5 ? varInt(properties.out.size()).raw(properties.toArray()) : this;
    }

    public byte[] toArray() {
        return out.toByteArray();
    }

    /** These bytes behind a fixed header. */
    public byte[] toPacket(int firstByte) {
        return new TestBytes().u8(firstByte).varInt(out.size()).raw(toArray()).toArray();
    }

    static int readVarInt(DataInput in) throws IOException {
        int digit = in.readUnsignedByte();
        if (digit < 0x80) {
            return digit;
        }
        int higher = readVarInt(in);
        if (higher == 0) {
            throw new AssertionError("The server sent a variable byte integer that is not minimal");
        }
        return (digit & 0x7f) | (higher << 7);
    }

    static byte[] readBinary(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readUnsignedShort()];
        in.readFully(bytes);
        return bytes;
    }

    static String readString(DataInput in) throws IOException {
        byte[] bytes = readBinary(in);
        String text = new String(bytes, UTF_8);
        if (text.indexOf(0) >= 0 || !Arrays.equals(text.getBytes(UTF_8), bytes)) {
            throw new AssertionError("The server sent a string with NUL or malformed UTF-8: " + text);
        }
        return text;
    }
}
