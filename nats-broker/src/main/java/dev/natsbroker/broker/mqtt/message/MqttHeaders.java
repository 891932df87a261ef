package dev.natsbroker.broker.mqtt.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import org.jspecify.annotations.Nullable;

/** The headers that carry what MQTT has and NATS lacks. Here, headers are their lines, each with its CRLF. */
public final class MqttHeaders {

    /** The QoS of a message from a device. */
    public static final String QOS = "Nmqtt-Pub";

    /** It was published with the retain flag. */
    public static final String RETAIN = "Nmqtt-Retain";

    /** When it expires, in milliseconds since 1970. */
    public static final String EXPIRES = "Nmqtt-Expires";

    /** The hash of the publisher's client id, for the option No Local. */
    public static final String CLIENT = "Nmqtt-Client";

    /** The response topic, as a subject. */
    public static final String RESPONSE = "Nmqtt-Response";

    /** The correlation data, in Base64. */
    public static final String CORRELATION = "Nmqtt-Correlation";

    /** The payload format indicator. */
    public static final String FORMAT = "Nmqtt-Format";

    private static final String STORED = "Nmqtt-Stored";
    private static final String LINE_END = "\r\n";
    private static final byte[] QOS_NAME = (QOS + ':').getBytes(UTF_8);
    private static final byte[] STORED_NAME = (STORED + ':').getBytes(UTF_8);
    private static final byte[] LEAF_SENDER_END = ("\"Leafnode\"}" + LINE_END + LINE_END).getBytes(UTF_8);
    private static final byte[] PLAIN = block(line(QOS, 0));

    /** Marks the copy in the stream, so that it does not pass as stored when a NATS client forwards it. */
    public static final String COPY_IN_STREAM = line(STORED, "-");

    private MqttHeaders() {}

    /** One header. */
    public static String line(String name, Object value) {
        return name + ':' + value + LINE_END;
    }

    /** The header block with these lines; empty without any. */
    public static byte[] block(String lines) {
        return lines.isEmpty() ? new byte[0] : ("NATS/1.0" + LINE_END + lines + LINE_END).getBytes(UTF_8);
    }

    /** The lines of a message's header block. */
    public static String linesOf(Message message) {
        int end = message.bodyOffset() + message.headersLength() - LINE_END.length();
        int start = HeaderLines.lineEnd(message.buffer(), message.bodyOffset(), end) + LINE_END.length();
        return start >= end ? "" : new String(message.buffer(), start, end - start, UTF_8);
    }

    /** The value of the last header with this name, or null: servers append theirs to the publisher's. */
    public static @Nullable String value(String lines, String name) {
        for (int at = lines.lastIndexOf(name); at >= 0; at = lines.lastIndexOf(name, at - 1)) {
            int colon = at + name.length();
            if ((at == 0 || lines.charAt(at - 1) == '\n') && lines.startsWith(":", colon)) {
                int end = lines.indexOf('\r', colon);
                return lines.substring(colon + 1, end < 0 ? lines.length() : end)
                        .strip();
            }
        }
        return null;
    }

    /** The value of a numeric header; -1 if it is absent or no number. */
    public static long number(String lines, String name) {
        String value = value(lines, name);
        return value == null ? -1 : Digits.parse(value.getBytes(UTF_8), 0, value.length());
    }

    /** Whether the message has neither flags nor properties. */
    public static boolean arePlain(Message message) {
        int length = message.headersLength();
        return length == 0
                || (length == PLAIN.length && Subjects.equal(PLAIN, 0, message.buffer(), message.bodyOffset(), length));
    }

    /** The last header of a message that is also stored under {@code subject}. */
    public static String storedAs(String subject) {
        byte[] bytes = subject.getBytes(UTF_8);
        return line(STORED, checksum(bytes, 0, bytes.length));
    }

    /**
     * Whether the message also reaches the consumers of sessions. A copy with the same headers does not, if it was forwarded to another subject,
     * imported, or delivered from a stream.
     */
    public static boolean isStored(Message message) {
        if (arePlain(message) || message.isShownAsAnother()) {
            return false;
        }
        byte[] bytes = message.buffer();
        int end = message.bodyOffset() + message.headersLength();
        int mark = HeaderLines.find(bytes, message.bodyOffset(), end, STORED_NAME);
        if (mark < 0) { // nats-server sets only the QoS
            int qos = HeaderLines.find(bytes, message.bodyOffset(), end, QOS_NAME);
            return qos >= 0 && (bytes[qos] == '1' || bytes[qos] == '2');
        }
        int markEnd = HeaderLines.lineEnd(bytes, mark, end);
        // A service import appends a header. So does a hub that verifies senders, but within the account.
        boolean isInItsAccount = markEnd == end - 2 * LINE_END.length()
                || Subjects.equal(LEAF_SENDER_END, 0, bytes, end - LEAF_SENDER_END.length, LEAF_SENDER_END.length);
        return isInItsAccount
                && Digits.parse(bytes, mark, markEnd - mark)
                        == checksum(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
    }

    /** FNV-1a, which is the same on every server. */
    private static long checksum(byte[] bytes, int offset, int length) {
        int hash = 0x811c9dc5;
        for (int i = offset; i < offset + length; i++) {
            hash = (hash ^ (bytes[i] & 0xff)) * 0x01000193;
        }
        return Integer.toUnsignedLong(hash);
    }
}
