package dev.natsbroker.spring.bucket;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.apiguardian.api.API;

/**
 * Encodes any text as one token of a bucket's key. A-Z, a-z, 0-9, '-', '_' and '/' are not escaped; every other UTF-8 byte becomes {@code =XX} in
 * hex; the empty string becomes {@code =}. A result longer than 200 characters is replaced by {@code =sha256=} and the hash of the text.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class KeyTokens {
    private static final int LONGEST = 200;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private KeyTokens() {}

    /** The beginning of the keys that belong to one application, in a bucket that all applications use. */
    public static String prefixOf(String application) {
        return "app=" + encode(application) + ".";
    }

    public static String encode(String text) {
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
        return encoded.length() > LONGEST ? "=sha256=" + hash(text) : encoded.toString();
    }

    private static boolean isPlain(byte b) {
        return b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z' || b >= '0' && b <= '9' || b == '-' || b == '_' || b == '/';
    }

    public static String hash(String text) {
        try {
            return HEX.formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256", e);
        }
    }
}
