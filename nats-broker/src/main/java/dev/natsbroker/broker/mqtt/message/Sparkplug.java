package dev.natsbroker.broker.mqtt.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.subject.Subjects;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What Sparkplug B requires of a "Sparkplug aware" server: it retains birth certificates, and puts the time into death certificates. */
public final class Sparkplug {

    private static final String NAMESPACE = "spBv1//0.";
    private static final byte[] NAMESPACE_BYTES = NAMESPACE.getBytes(UTF_8);
    private static final String CERTIFICATES = "$sparkplug.certificates.";
    private static final byte[] CERTIFICATES_BYTES = CERTIFICATES.getBytes(UTF_8);
    private static final Pattern BIRTH = messagesOf("BIRTH");
    private static final Pattern DEATH = messagesOf("DEATH");

    /** Field 1 as a varint, in the encoding of Protocol Buffers. */
    private static final int TIMESTAMP_TAG = 0x08;

    private Sparkplug() {}

    private static Pattern messagesOf(String type) {
        return Pattern.compile(Pattern.quote(NAMESPACE) + "[^.]+\\.[ND]" + type + "(\\.[^.]+){1,2}");
    }

    /** Whether the subject is in Sparkplug's namespace. */
    public static boolean isInNamespace(byte[] subject, int length) {
        return length > NAMESPACE_BYTES.length
                && Subjects.equal(NAMESPACE_BYTES, 0, subject, 0, NAMESPACE_BYTES.length);
    }

    /** The certificate to retain if the message announces a birth, else null. */
    public static @Nullable Publication certificateOf(Publication message) {
        return is(BIRTH, message)
                ? new Publication(CERTIFICATES + message.subject(), message.qos(), message.headers(), message.payload())
                : null;
    }

    /** Where the subject of the birth begins in that of its certificate; -1 for any other subject. */
    public static int birthOffset(byte[] subject, int offset, int length) {
        return Topics.startsWith(CERTIFICATES_BYTES, subject, offset, length) ? offset + CERTIFICATES_BYTES.length : -1;
    }

    /** The message with the current time if it announces a death: as a will, it was written at the birth. */
    public static Publication withTimeOfDeath(Publication message, LongSupplier nowMillis) {
        if (!is(DEATH, message) || message.payload().length == 0) {
            return message;
        }
        try {
            return new Publication(
                    message.subject(),
                    message.qos(),
                    message.headers(),
                    withTimestamp(message.payload(), nowMillis.getAsLong()));
        } catch (BufferUnderflowException | IllegalArgumentException notProtobuf) {
            return message;
        }
    }

    private static boolean is(Pattern type, Publication message) {
        return message.subject().startsWith(NAMESPACE)
                && type.matcher(message.subject()).matches();
    }

    private static byte[] withTimestamp(byte[] payload, long millis) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(TIMESTAMP_TAG);
        long rest = millis;
        for (; rest > 0x7f; rest >>>= 7) {
            out.write((int) rest | 0x80);
        }
        out.write((int) rest);
        ByteBuffer in = ByteBuffer.wrap(payload);
        while (in.hasRemaining()) {
            int start = in.position();
            if (skipField(in) != TIMESTAMP_TAG) {
                out.write(payload, start, in.position() - start);
            }
        }
        return out.toByteArray();
    }

    /** Returns the field's tag, whose lowest three bits are its wire type. */
    private static long skipField(ByteBuffer in) {
        long tag = varint(in);
        switch ((int) tag & 7) {
            case 0 -> varint(in);
            case 1 -> skip(in, Long.BYTES);
            case 2 -> skip(in, varint(in));
            case 5 -> skip(in, Integer.BYTES);
            default -> throw new IllegalArgumentException("unknown wire type");
        }
        return tag;
    }

    private static void skip(ByteBuffer in, long count) {
        if (count < 0 || count > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + (int) count);
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte digit = in.get();
            value |= (digit & 0x7fL) << shift;
            if (digit >= 0) {
                return value;
            }
        }
    }
}
