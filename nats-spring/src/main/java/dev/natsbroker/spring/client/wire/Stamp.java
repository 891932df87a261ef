package dev.natsbroker.spring.client.wire;

import org.jspecify.annotations.Nullable;

/**
 * The last token of a reply subject, which says which message and which attempt an answer belongs to. Its tag is known only to those who have
 * seen the message, so nobody else can acknowledge it.
 *
 * <pre>
 *   $RUN&lt;number&gt;_&lt;tag&gt;                                     to a stream that does not check the order
 *   $SEQ name(8) number(8) behind(3) flags(1) attempt(1) tag(8)   to one that does, or may; numbers in base64url
 * </pre>
 *
 * @param name the {@code ProducerSession}; {@link #NO_SESSION} for the first form
 * @param behind by how much the number exceeds that of the session's oldest message without an outcome
 */
public record Stamp(long name, long number, int behind, int flags, int attempt, long tag) {
    public static final long NO_SESSION = -1;

    /** The first message of a session, whose acknowledgement has the session's key. */
    public static final int OPEN = 1;
    /** An earlier attempt may have been stored. */
    public static final int REPEAT = 2;
    /** If the stream refuses the message, it must refuse the later ones too. */
    public static final int STRICT = 4;
    /** The message has its id only for a stream that ignores stamps. */
    public static final int FALLBACK_ID = 8;

    public static final int BEHIND_LIMIT = 65_536;
    public static final int ATTEMPTS = 64;
    public static final int LENGTH_MAX = 40;
    /** Of a name, a number and a tag. */
    public static final long MASK = (1L << 48) - 1;

    private static final String RUN = "$RUN";
    private static final String SEQ = "$SEQ";
    private static final int SEQ_LENGTH = 33;
    private static final int DIGIT_BITS = 6;
    private static final int DIGIT_MASK = 63;
    private static final String DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final byte[] DIGIT_BYTES = Ascii.bytes(DIGITS);
    /** In the first form, the attempt stands above the bits of the number. */
    private static final int ATTEMPT_SHIFT = 48;
    /** A server takes tags of 31 bits in the first form. */
    private static final int RUN_TAG_SHIFT = 33;

    /** In the first form. */
    public static Stamp plain(long number, int attempt, SipHash key) {
        return new Stamp(NO_SESSION, number, 0, 0, attempt, key.of(number, 0) >>> RUN_TAG_SHIFT);
    }

    /** In the second form. */
    public static Stamp signed(long name, long number, int behind, int flags, int attempt, SipHash key) {
        long rest = (long) behind << (2 * DIGIT_BITS) | (long) flags << DIGIT_BITS | attempt;
        return new Stamp(name, number, behind, flags, attempt, key.of(number, rest) & MASK);
    }

    /** Whether it was made with this key. */
    public boolean isSignedBy(SipHash key) {
        return equals(
                name == NO_SESSION ? plain(number, attempt, key) : signed(name, number, behind, flags, attempt, key));
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** The number as a server reports it in the runs of an acknowledgement. */
    public long numberInRuns() {
        return name == NO_SESSION ? number | (long) attempt << ATTEMPT_SHIFT : number;
    }

    /** Writes at most {@link #LENGTH_MAX} bytes, and returns the position after them. */
    public int writeTo(byte[] bytes, int from) {
        if (name == NO_SESSION) {
            int at = Ascii.putDecimal(bytes, Ascii.put(bytes, from, RUN), numberInRuns());
            bytes[at] = '_';
            return Ascii.putDecimal(bytes, at + 1, tag);
        }
        int at = Ascii.put(bytes, from, SEQ);
        at = putEight(bytes, at, name);
        at = putEight(bytes, at, number);
        at = putFour(bytes, at, behind << DIGIT_BITS | flags);
        bytes[at] = DIGIT_BYTES[attempt];
        return putEight(bytes, at + 1, tag);
    }

    private static int putEight(byte[] bytes, int at, long value) {
        return putFour(bytes, putFour(bytes, at, (int) (value >>> 4 * DIGIT_BITS)), (int) value);
    }

    private static int putFour(byte[] bytes, int at, int value) {
        bytes[at] = DIGIT_BYTES[value >>> 3 * DIGIT_BITS & DIGIT_MASK];
        bytes[at + 1] = DIGIT_BYTES[value >>> 2 * DIGIT_BITS & DIGIT_MASK];
        bytes[at + 2] = DIGIT_BYTES[value >>> DIGIT_BITS & DIGIT_MASK];
        bytes[at + 3] = DIGIT_BYTES[value & DIGIT_MASK];
        return at + 4;
    }

    /** The token. */
    public String text() {
        byte[] bytes = new byte[LENGTH_MAX];
        return Ascii.text(bytes, 0, writeTo(bytes, 0));
    }

    /** Reads the last token of a subject; null if it is no stamp. */
    public static @Nullable Stamp in(String subject) {
        int at = subject.lastIndexOf('.') + 1;
        int separator = subject.indexOf('_', at);
        try {
            if (subject.startsWith(SEQ, at) && subject.length() - at == SEQ_LENGTH) {
                return new Stamp(
                        read(subject, at + 4, 8),
                        read(subject, at + 12, 8),
                        (int) read(subject, at + 20, 3),
                        (int) read(subject, at + 23, 1),
                        (int) read(subject, at + 24, 1),
                        read(subject, at + 25, 8));
            }
            if (subject.startsWith(RUN, at) && separator > 0) {
                long number = Long.parseLong(subject, at + RUN.length(), separator, 10);
                long tag = Long.parseLong(subject, separator + 1, subject.length(), 10);
                return new Stamp(NO_SESSION, number & MASK, 0, 0, (int) (number >>> ATTEMPT_SHIFT), tag);
            }
            return null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static long read(String text, int at, int digits) {
        long value = 0;
        for (int i = at; i < at + digits; i++) {
            int digit = DIGITS.indexOf(text.charAt(i));
            if (digit < 0) {
                throw new NumberFormatException(text);
            }
            value = value << DIGIT_BITS | digit;
        }
        return value;
    }
}
