package dev.natsbroker.spring.support;

import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The key of a message on the wire. A header value is ASCII, and loses the blanks around it, so a key is percent-encoded UTF-8. Different keys
 * have different encodings, also the empty key and those with unpaired surrogates.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class MessageKeys {
    /** The header with the encoded key. */
    public static final String WIRE_HEADER = "Nats-Msg-Key";

    /** The header under which applications set and read the key as text. */
    public static final String TEXT_HEADER = "nats_messageKey";

    /** A stream accepts 64 KiB of headers, and a dead letter needs room for its own. */
    private static final int ENCODED_LENGTH_MAX = 32 * 1024;

    /** Some clients drop a header without a value. */
    private static final String EMPTY = "%";

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private MessageKeys() {}

    /**
     * The value of {@link #WIRE_HEADER} for a key.
     *
     * @throws IllegalArgumentException if the key is too long
     */
    public static String encode(String key) {
        String encoded = escape(key);
        if (encoded.length() > ENCODED_LENGTH_MAX) {
            throw new IllegalArgumentException("The message key takes " + encoded.length()
                    + " bytes when it is percent-encoded, but must not take more than " + ENCODED_LENGTH_MAX
                    + "; use an id or a hash as the key");
        }
        return encoded;
    }

    /** Like {@link #encode}, for callers that have always accepted keys of any length: a key that is too long is replaced by its hash. */
    public static String encodeOrHash(String key) {
        String encoded = escape(key);
        if (encoded.length() <= ENCODED_LENGTH_MAX) {
            return encoded;
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(encoded.getBytes(StandardCharsets.US_ASCII));
            return "sha256:" + HEX.formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }

    private static String escape(String key) {
        if (isPlain(key)) {
            return key.isEmpty() ? EMPTY : key;
        }
        StringBuilder encoded = new StringBuilder();
        key.codePoints().forEach(point -> escape(point, encoded));
        return encoded.toString();
    }

    private static boolean isPlain(String key) {
        for (int i = 0; i < key.length(); i++) {
            if (!isPlain(key.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlain(int point) {
        return point > ' ' && point <= '~' && point != '%';
    }

    /** The JDK's encoder would turn every unpaired surrogate into a question mark. */
    private static void escape(int point, StringBuilder to) {
        if (isPlain(point)) {
            to.append((char) point);
            return;
        }
        int following = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
        int lengthBits = following == 0 ? 0 : 0xFF80 >> following;
        HEX.toHexDigits(to.append('%'), (byte) (lengthBits | point >> 6 * following));
        for (int i = following - 1; i >= 0; i--) {
            HEX.toHexDigits(to.append('%'), (byte) (0x80 | (point >> 6 * i & 0x3F)));
        }
    }

    /** The key of a message with these headers; null if it has none. Of several, the first counts, as at the server. */
    public static @Nullable String in(@Nullable Headers headers) {
        String encoded = headers == null ? null : headers.getFirst(WIRE_HEADER);
        return encoded == null ? null : decode(encoded);
    }

    /** Gives {@code result} the key of {@code source}, unless it has one. */
    public static void inherit(@Nullable Headers source, Headers result) {
        String encoded = source == null ? null : source.getFirst(WIRE_HEADER);
        if (encoded != null && !result.containsKey(WIRE_HEADER)) {
            result.put(WIRE_HEADER, encoded);
        }
    }

    /** Other clients may not encode their keys, so a percent sign that does not begin a character stands for itself. */
    static String decode(String encoded) {
        if (encoded.indexOf('%') < 0) {
            return encoded;
        }
        if (encoded.equals(EMPTY)) {
            return "";
        }
        StringBuilder key = new StringBuilder();
        int position = 0;
        while (position < encoded.length()) {
            int length = unescape(encoded, position, key);
            if (length == 0) {
                key.append(encoded.charAt(position));
            }
            position += Math.max(length, 1);
        }
        return key.toString();
    }

    /** Appends the escaped character at {@code position} and returns the length of its escapes; 0 if there is none. */
    private static int unescape(String encoded, int position, StringBuilder key) {
        int first = byteAt(encoded, position);
        if (first < 0 || first >> 6 == 0b10) {
            return 0;
        }
        int following = first < 0x80 ? 0 : first < 0xE0 ? 1 : first < 0xF0 ? 2 : 3;
        int point = following == 0 ? first : first & (0x7F >> following);
        for (int i = 1; i <= following; i++) {
            int next = byteAt(encoded, position + 3 * i);
            if (next >> 6 != 0b10) {
                return 0;
            }
            point = point << 6 | (next & 0x3F);
        }
        if (!Character.isValidCodePoint(point)) {
            return 0;
        }
        key.appendCodePoint(point);
        return 3 * (following + 1);
    }

    private static int byteAt(String encoded, int position) {
        boolean isEscape = position + 2 < encoded.length()
                && encoded.charAt(position) == '%'
                && HexFormat.isHexDigit(encoded.charAt(position + 1))
                && HexFormat.isHexDigit(encoded.charAt(position + 2));
        return isEscape ? HexFormat.fromHexDigits(encoded, position + 1, position + 3) : -1;
    }
}
