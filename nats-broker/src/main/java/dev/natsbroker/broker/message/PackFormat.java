package dev.natsbroker.broker.message;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The layout of a pack: one message that carries several deliveries of a consumer. It has no headers. Its reply subject is the ack subject of its
 * last message, with a delivery count of 0. The payload is big-endian:
 *
 * <pre>
 *   0         1       5         9
 *   | version | count | charged | entry ...                     charged: what the messages count for max_bytes
 *
 *   0            8              16     24        32           36        40        44        48
 *   | stream seq | consumer seq | time | pending | deliveries | subject | headers | payload | subject | headers | payload |
 *                                                             '---------- lengths ----------'
 * </pre>
 */
public final class PackFormat {
    static final byte VERSION = 1;
    static final int COUNT_AT = 1;
    static final int CHARGED_AT = 5;
    static final int HEAD = 9;

    static final int CONSUMER_SEQUENCE_AT = 8;
    static final int TIME_AT = 16;
    static final int PENDING_AT = 24;
    static final int DELIVERIES_AT = 32;
    static final int SUBJECT_LENGTH_AT = 36;
    static final int HEADERS_LENGTH_AT = 40;
    static final int PAYLOAD_LENGTH_AT = 44;
    static final int ENTRY_HEAD = 48;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private PackFormat() {}

    /** Whether a receiver would take {@code message} for a pack, also once a gateway's prefix is stripped from its reply subject. */
    public static boolean isPack(Message message) {
        if (!message.hasReply()) {
            return false;
        }
        byte[] bytes = message.buffer();
        int hidden = bytes[message.replyOffset()] == '_' ? MessageSource.HIDDEN_REPLY_LENGTH : 0;
        int numbers = DeliveryNumbers.offsetIn(bytes, message.replyOffset() + hidden, message.replyLength() - hidden);
        return numbers >= 0 && bytes[numbers] == '0';
    }

    static int getInt(byte[] bytes, int at) {
        return (int) INTS.get(bytes, at);
    }

    static long getLong(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }

    static void putInt(byte[] bytes, int at, int value) {
        INTS.set(bytes, at, value);
    }

    static void putLong(byte[] bytes, int at, long value) {
        LONGS.set(bytes, at, value);
    }
}
