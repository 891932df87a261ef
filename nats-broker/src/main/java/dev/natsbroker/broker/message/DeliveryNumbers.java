package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * The five numbers of a consumer's delivery, with which its ack subject ends: {@code deliveries.stream-seq.consumer-seq.time.pending}. Reused for
 * successive messages; owned by one thread.
 */
public final class DeliveryNumbers {
    /** The maximum length of their text. */
    public static final int LENGTH_MAX = 5 * (Digits.LENGTH_MAX + 1);

    private static final byte[] ACK = "$JS.ACK.".getBytes(StandardCharsets.US_ASCII);
    private static final int V1_TOKENS = 9;
    private static final int V2_TOKENS = 11;
    private static final int V1_NAMES = 2;
    private static final int V2_NAMES = 4;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long DOTS = 0x2E2E_2E2E_2E2E_2E2EL;
    private static final long LOW_BITS = 0x7F7F_7F7F_7F7F_7F7FL;

    long deliveries;
    long streamSequence;
    long consumerSequence;
    long timeNanos;
    long pending;

    /** Sets the numbers, of which only the time may be negative. */
    public void set(long deliveryCount, long streamSeq, long consumerSeq, long storedNanos, long undelivered) {
        deliveries = deliveryCount;
        streamSequence = streamSeq;
        consumerSequence = consumerSeq;
        timeNanos = storedNanos;
        pending = undelivered;
    }

    /** The length of their text. */
    public int length() {
        return Digits.count(deliveries)
                + Digits.count(streamSequence)
                + Digits.count(consumerSequence)
                + (timeNanos < 0 ? Long.toString(timeNanos).length() : Digits.count(timeNanos))
                + Digits.count(pending)
                + 4;
    }

    /** Writes their text at {@code offset}; returns the offset after it. */
    public int write(byte[] target, int offset) {
        int at = writeToken(deliveries, target, offset);
        at = writeToken(streamSequence, target, at);
        at = writeToken(consumerSequence, target, at);
        at = writeToken(timeNanos, target, at);
        return Digits.write(pending, target, at);
    }

    private static int writeToken(long value, byte[] target, int offset) {
        int end = value < 0 ? writeNegative(value, target, offset) : Digits.write(value, target, offset);
        target[end] = '.';
        return end + 1;
    }

    private static int writeNegative(long value, byte[] target, int offset) {
        byte[] text = Long.toString(value).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(text, 0, target, offset, text.length);
        return offset + text.length;
    }

    /** Where the numbers start in an ack subject of either version; -1 if it is no ack subject. */
    public static int offsetIn(byte[] subject, int offset, int length) {
        if (length <= ACK.length || !Subjects.equal(ACK, 0, subject, offset, ACK.length)) {
            return -1;
        }
        int tokens = 1 + countDots(subject, offset, offset + length);
        if (tokens != V1_TOKENS && tokens < V2_TOKENS) {
            return -1;
        }
        int at = offset + ACK.length;
        for (int names = tokens == V1_TOKENS ? V1_NAMES : V2_NAMES; names > 0; at++) {
            names -= subject[at] == '.' ? 1 : 0;
        }
        return at;
    }

    private static int countDots(byte[] bytes, int from, int to) {
        int dots = 0;
        int at = from;
        for (; to - at >= Long.BYTES; at += Long.BYTES) {
            long word = (long) LONGS.get(bytes, at) ^ DOTS;
            // The addition sets the high bit of each byte that has a low one, so only that of a dot stays clear.
            dots += Long.bitCount(~(((word & LOW_BITS) + LOW_BITS) | word | LOW_BITS));
        }
        for (; at < to; at++) {
            dots += bytes[at] == '.' ? 1 : 0;
        }
        return dots;
    }
}
