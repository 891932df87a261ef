package dev.natsbroker.broker.config.value;

import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.text.PostQuantumKeys;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The format of public NKeys: the Base32 encoding of a prefix, a 32-byte key and a checksum. */
public final class NkeyText {
    public static final int ACCOUNT = 0;
    public static final int OPERATOR = 14 << 3;
    public static final int USER = 20 << 3;
    public static final int CURVE = 23 << 3;
    private static final int SERVER = 13 << 3;
    private static final int CLUSTER = 2 << 3;

    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int TEXT_LENGTH = 56;
    private static final int BYTES = 35;
    private static final int CRC_POLYNOMIAL = 0x1021;

    private NkeyText() {}

    /** Whether the string is a public key of a type that can sign. */
    public static boolean isSigningKey(String text) {
        return IntStream.of(OPERATOR, ACCOUNT, USER, SERVER, CLUSTER).anyMatch(prefix -> isPublic(text, prefix));
    }

    /** Returns the string if it is a public key of this type; otherwise fails with it, quoted between two texts. */
    public static String require(ConfigValue key, int prefix, String before, String after) {
        refusePostQuantum(key.string(), key);
        if (!isPublic(key.string(), prefix)) {
            throw key.error(before + GoFormat.quote(key.string()) + after);
        }
        return key.string();
    }

    /** Fails at the position of {@code place} if the string is a post-quantum key. */
    public static void refusePostQuantum(@Nullable String text, ConfigValue place) {
        if (text != null && PostQuantumKeys.isKey(text)) {
            throw place.error(PostQuantumKeys.REFUSAL);
        }
    }

    /** Whether the string is a public key of the type with this prefix byte. */
    public static boolean isPublic(String text, int prefix) {
        if (text.length() != TEXT_LENGTH) {
            return false;
        }
        byte[] bytes = new byte[BYTES];
        long pending = 0;
        int bits = 0;
        int count = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = ALPHABET.indexOf(text.charAt(i));
            if (digit < 0) {
                return false;
            }
            pending = pending << 5 | digit;
            bits += 5;
            if (bits >= 8) {
                bits -= 8;
                bytes[count++] = (byte) (pending >> bits);
            }
        }
        int checksum = bytes[33] & 0xFF | (bytes[34] & 0xFF) << 8;
        return (bytes[0] & 0xFF) == prefix && crc16(bytes, BYTES - 2) == checksum;
    }

    private static int crc16(byte[] bytes, int length) {
        int crc = 0;
        for (int i = 0; i < length; i++) {
            crc ^= (bytes[i] & 0xFF) << 8;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ CRC_POLYNOMIAL;
            }
        }
        return crc & 0xFFFF;
    }
}
