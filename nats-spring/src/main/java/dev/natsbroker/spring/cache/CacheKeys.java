package dev.natsbroker.spring.cache;

import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import org.springframework.util.ReflectionUtils;

/**
 * Encodes cache keys as tokens of bucket keys. A key is identified by its {@code toString()}, so 1 and "1" are the same key, in every JVM.
 * A-Z, a-z, 0-9, '-', '_' and '/' are not escaped; every other UTF-8 byte becomes {@code =XX} in hex; the empty string becomes {@code =}. A
 * result longer than 200 characters is replaced by {@code =sha256=} and the hash of the string.
 */
final class CacheKeys {
    private static final int LONGEST = 200;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private CacheKeys() {}

    static String encode(Object key) {
        String text = text(key);
        if (text.isEmpty()) {
            return "=";
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        StringBuilder encoded = new StringBuilder(bytes.length);
        for (byte b : bytes) {
            if (isPlain(b)) {
                encoded.append((char) b);
            } else {
                encoded.append('=');
                HEX.toHexDigits(encoded, b);
            }
        }
        return encoded.length() > LONGEST ? "=sha256=" + sha256(bytes) : encoded.toString();
    }

    private static boolean isPlain(byte b) {
        return b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z' || b >= '0' && b <= '9' || b == '-' || b == '_' || b == '/';
    }

    private static String text(Object key) {
        if (key instanceof Object[] array) {
            return Arrays.deepToString(array);
        }
        Method toString = ReflectionUtils.findMethod(key.getClass(), "toString");
        if (toString == null || toString.getDeclaringClass() == Object.class) {
            throw new IllegalArgumentException("Cache key of " + key.getClass()
                    + " has no value-based toString(): override toString(), or set a key in the annotation");
        }
        return key.toString();
    }

    private static String sha256(byte[] bytes) {
        try {
            return HEX.formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256", e);
        }
    }
}
