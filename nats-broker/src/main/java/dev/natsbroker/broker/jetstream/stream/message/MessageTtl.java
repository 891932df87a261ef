package dev.natsbroker.broker.jetstream.stream.message;

import dev.natsbroker.broker.text.GoDuration;

/** The value of {@code Nats-TTL} (ADR-43): whole seconds, a Go duration of at least a second, or {@code never}. */
public final class MessageTtl {
    /** Never expires, not even by the stream's max age. */
    public static final long NEVER = -1;
    /** Has no TTL. */
    public static final long NONE = 0;
    /** The value is malformed. */
    public static final long INVALID = Long.MIN_VALUE;

    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final int NUMBER_LENGTH_MAX = 18;

    private MessageTtl() {}

    /** The TTL in seconds that the headers specify, {@link #NONE}, {@link #NEVER} or {@link #INVALID}. */
    public static long of(PublishHeaders headers) {
        int length = headers.length(PublishHeader.TTL);
        return length == 0 ? NONE : parse(headers.bytes(), headers.start(PublishHeader.TTL), length);
    }

    /** Like {@link #of}, for a raw header value. */
    public static long parse(byte[] value, int offset, int length) {
        if (isNumber(value, offset, length)) {
            return number(value, offset, length);
        }
        if (isNever(value, offset, length)) {
            return NEVER;
        }
        try {
            long nanos = GoDuration.parseNanos(value, offset, offset + length);
            return nanos >= SECOND_NANOS ? nanos / SECOND_NANOS : INVALID;
        } catch (IllegalArgumentException noDuration) {
            return INVALID;
        }
    }

    private static boolean isNumber(byte[] value, int offset, int length) {
        for (int i = 0; i < length; i++) {
            if (value[offset + i] < '0' || value[offset + i] > '9') {
                return false;
            }
        }
        return length > 0;
    }

    /** Go parses a plain 0 as a duration, which is too short; other zeros are numbers, and mean no TTL. */
    private static long number(byte[] value, int offset, int length) {
        if (length > NUMBER_LENGTH_MAX) {
            return INVALID;
        }
        long seconds = 0;
        for (int i = 0; i < length; i++) {
            seconds = seconds * 10 + value[offset + i] - '0';
        }
        return seconds == 0 && length == 1 ? INVALID : seconds;
    }

    private static boolean isNever(byte[] value, int offset, int length) {
        String never = "never";
        if (length != never.length()) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if ((value[offset + i] | 0x20) != never.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** The expiry time of a message stored at {@code timeNanos}, saturating on overflow. */
    public static long deadline(long timeNanos, long seconds) {
        return seconds >= (Long.MAX_VALUE - timeNanos) / SECOND_NANOS
                ? Long.MAX_VALUE
                : timeNanos + seconds * SECOND_NANOS;
    }
}
