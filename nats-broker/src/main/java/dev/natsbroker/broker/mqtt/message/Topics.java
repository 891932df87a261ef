package dev.natsbroker.broker.mqtt.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.subject.Subjects;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Converts between topics and subjects. As in nats-server, an empty level is the token {@code /} and a dot is {@code //}. A single slash within a
 * token is otherwise unused, so it begins the escape {@code /%XX} of what nats-server rejects or mistakes for a wildcard.
 */
public final class Topics {

    /** The most bytes of a subject for one byte of a topic. */
    public static final int EXPANSION = 4;

    /** The most bytes of a string in a packet. */
    public static final int LENGTH_MAX = 0xffff;

    private static final byte[] INTERNAL = "$MQTT.".getBytes(UTF_8);
    private static final byte[] JETSTREAM = "$JS.".getBytes(UTF_8);
    private static final byte[] BROKER = "$BROKER.".getBytes(UTF_8);
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private Topics() {}

    /** Writes the subject to {@code target}, and returns its length; -1 if the bytes are no topic name. */
    public static int toSubject(byte[] topic, int from, int to, byte[] target) {
        int length = 0;
        int level = from;
        int allBits = 0;
        for (int i = from; i < to; i++) {
            byte b = topic[i];
            allBits |= b;
            if (b > '/' && b != '>' && b != 0x7f) {
                target[length++] = b;
            } else if (b == '/') {
                if (i == level) {
                    target[length++] = '/';
                }
                target[length++] = '.';
                level = i + 1;
            } else if (isForbidden(b)) {
                return -1;
            } else {
                length = escape(b, i == level && (i + 1 == to || topic[i + 1] == '/'), target, length);
            }
        }
        if (from == to || (allBits < 0 && !isUtf8(topic, from, to - from))) {
            return -1;
        }
        if (level == to) {
            target[length++] = '/';
        }
        return length;
    }

    /** The subject of a topic name; null if it is none. */
    public static @Nullable String toSubject(String topic) {
        byte[] bytes = topic.getBytes(UTF_8);
        byte[] subject = new byte[EXPANSION * bytes.length];
        int length = toSubject(bytes, 0, bytes.length, subject);
        return length < 0 ? null : new String(subject, 0, length, UTF_8);
    }

    private static int escape(byte b, boolean isWholeLevel, byte[] target, int offset) {
        int at = offset;
        if (b == '.') {
            target[at++] = '/';
            target[at++] = '/';
        } else if (isEscaped(b, isWholeLevel)) {
            target[at++] = '/';
            target[at++] = '%';
            target[at++] = (byte) HEX.toHighHexDigit(b);
            target[at++] = (byte) HEX.toLowHexDigit(b);
        } else {
            target[at++] = b;
        }
        return at;
    }

    private static boolean isEscaped(int b, boolean isWholeLevel) {
        return (b > 0 && b <= ' ') || b == 0x7f || (isWholeLevel && (b == '*' || b == '>'));
    }

    /** Writes the topic, which is no longer than the subject, to {@code target}, and returns its length; -1 if it would be no topic name. */
    public static int toTopic(byte[] subject, int from, int to, byte[] target) {
        int length = 0;
        int allBits = 0;
        int at = from;
        while (at < to) {
            byte b = subject[at++];
            allBits |= b;
            if (b > '/') {
                target[length++] = b;
            } else if (isForbidden(b)) {
                return -1;
            } else if (b != '/') {
                target[length++] = b == '.' ? (byte) '/' : b;
            } else if (at < to && subject[at] == '/') {
                target[length++] = '.';
                at++;
            } else if (isEscaped(escapedAt(subject, at, to), true)) {
                target[length++] = (byte) escapedAt(subject, at, to);
                at += EXPANSION - 1;
            }
        }
        return length > 0 && length <= LENGTH_MAX && (allBits >= 0 || isUtf8(target, 0, length)) ? length : -1;
    }

    /** The topic name of a subject; null if it has none. */
    public static @Nullable String toTopic(String subject) {
        byte[] bytes = subject.getBytes(UTF_8);
        int length = toTopic(bytes, 0, bytes.length, bytes);
        return length < 0 ? null : new String(bytes, 0, length, UTF_8);
    }

    /** The value of {@code %XX} at {@code at}, or -1. */
    static int escapedAt(byte[] bytes, int at, int to) {
        return at + 2 < to
                        && bytes[at] == '%'
                        && HexFormat.isHexDigit(bytes[at + 1])
                        && HexFormat.isHexDigit(bytes[at + 2])
                ? HexFormat.fromHexDigit(bytes[at + 1]) << 4 | HexFormat.fromHexDigit(bytes[at + 2])
                : -1;
    }

    /** Whether the subject carries the state of sessions or names its streams, which no device may read or write. */
    public static boolean isInternal(byte[] subject, int offset, int length) {
        return startsWith(INTERNAL, subject, offset, length)
                || ((startsWith(JETSTREAM, subject, offset, length) || startsWith(BROKER, subject, offset, length))
                        && new String(subject, offset, length, UTF_8).contains(".$MQTT_"));
    }

    /** Whether the subject begins with these bytes. */
    public static boolean startsWith(byte[] prefix, byte[] subject, int offset, int length) {
        return length >= prefix.length && Subjects.equal(prefix, 0, subject, offset, prefix.length);
    }

    private static boolean isForbidden(byte b) {
        return b == '+' || b == '#' || b == 0;
    }

    private static boolean isUtf8(byte[] bytes, int offset, int length) {
        return ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes), offset, length, UTF_8);
    }
}
