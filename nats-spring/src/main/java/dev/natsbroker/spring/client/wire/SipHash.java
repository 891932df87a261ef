package dev.natsbroker.spring.client.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** SipHash-2-4 of two numbers, under a secret key. The JDK has no keyed hash that is cheap enough to use for each message. */
public record SipHash(long k0, long k1) {
    private static final int KEY_BYTES = 16;
    private static final int WORDS = 3;

    /** For a key in hexadecimal digits; null if it is none. */
    public static @Nullable SipHash parse(@Nullable String digits) {
        if (digits == null
                || digits.length() != 2 * KEY_BYTES
                || !digits.chars().allMatch(HexFormat::isHexDigit)) {
            return null;
        }
        ByteBuffer key = ByteBuffer.wrap(HexFormat.of().parseHex(digits)).order(ByteOrder.LITTLE_ENDIAN);
        return new SipHash(key.getLong(), key.getLong());
    }

    public static SipHash random() {
        SecureRandom random = new SecureRandom();
        return new SipHash(random.nextLong(), random.nextLong());
    }

    /** The hash of the 16 bytes that the numbers have in little-endian order. */
    public long of(long first, long second) {
        long v0 = k0 ^ 0x736f6d6570736575L;
        long v1 = k1 ^ 0x646f72616e646f6dL;
        long v2 = k0 ^ 0x6c7967656e657261L;
        long v3 = k1 ^ 0x7465646279746573L;
        // The two numbers, the length, and then two steps without a word that finalize.
        for (int step = 0; step < WORDS + 2; step++) {
            long word = step == 0 ? first : step == 1 ? second : step == 2 ? 16L << 56 : 0;
            v2 ^= step == WORDS ? 0xff : 0;
            v3 ^= word;
            for (int round = 0; round < 2; round++) {
                v0 += v1;
                v2 += v3;
                v1 = Long.rotateLeft(v1, 13) ^ v0;
                v3 = Long.rotateLeft(v3, 16) ^ v2;
                v0 = Long.rotateLeft(v0, 32) + v3;
                v2 += v1;
                v1 = Long.rotateLeft(v1, 17) ^ v2;
                v3 = Long.rotateLeft(v3, 21) ^ v0;
                v2 = Long.rotateLeft(v2, 32);
            }
            v0 ^= word;
        }
        return v0 ^ v1 ^ v2 ^ v3;
    }

    @Override
    public String toString() {
        return "SipHash[secret]";
    }
}
