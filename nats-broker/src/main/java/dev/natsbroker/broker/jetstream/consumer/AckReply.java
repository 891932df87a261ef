package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.message.DeliveryNumbers;
import dev.natsbroker.broker.message.Digits;
import org.jspecify.annotations.Nullable;

/**
 * The reply subject of a delivered message, which acknowledgements are sent to (ADR-15):
 *
 * <pre>
 * v1  $JS.ACK.stream.consumer.deliveries.stream-seq.consumer-seq.time.pending                           9 tokens
 * v2  $JS.ACK.domain.account-hash.stream.consumer.deliveries.stream-seq.consumer-seq.time.pending[.…]   11 or more
 * </pre>
 *
 * Parses in place; reused for each message, owned by the lane.
 */
final class AckReply {
    /** The year 2000. What a tool makes up for the time is less: 0, 1, or a time in a coarser unit. */
    private static final long TIME_MIN = 946_684_800_000_000_000L;

    long deliveries;
    long streamSequence;
    long consumerSequence;
    long timeNanos;

    /**
     * The part of a consumer's ack subjects that precedes their {@link DeliveryNumbers}.
     *
     * @param v2Scope the domain (or {@code _}) and the account hash for v2 subjects; null for v1
     */
    static byte[] prefix(String stream, String consumer, @Nullable String v2Scope) {
        return AsciiBuffer.of("$JS.ACK." + (v2Scope == null ? "" : v2Scope + '.') + stream + '.' + consumer + '.');
    }

    /**
     * Parses the delivery count, sequences and time from the subject of an ack.
     *
     * @return false if it is not an ack subject
     */
    boolean read(byte[] subject, int offset, int length) {
        int at = DeliveryNumbers.offsetIn(subject, offset, length);
        if (at < 0) {
            return false;
        }
        int end = offset + length;
        int stop = tokenEnd(subject, at, end);
        deliveries = Digits.parse(subject, at, stop - at);
        at = stop + 1;
        stop = tokenEnd(subject, at, end);
        streamSequence = Digits.parse(subject, at, stop - at);
        at = stop + 1;
        stop = tokenEnd(subject, at, end);
        consumerSequence = Digits.parse(subject, at, stop - at);
        at = stop + 1;
        timeNanos = Digits.parse(subject, at, tokenEnd(subject, at, end) - at);
        return deliveries >= 0 && streamSequence > 0 && consumerSequence >= 0;
    }

    /** Whether a tool has composed the subject, which then means whatever message has the sequence. */
    boolean isHandMade() {
        return timeNanos < TIME_MIN;
    }

    private static int tokenEnd(byte[] bytes, int start, int end) {
        int i = start;
        while (i < end && bytes[i] != '.') {
            i++;
        }
        return i;
    }
}
