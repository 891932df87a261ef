package dev.natsbroker.broker.mqtt.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/** Percent-encodes what a property may hold and a header may not. A device therefore cannot end a line, or set a header that a server acts on. */
final class HeaderEscapes {

    private static final Pattern RESERVED = Pattern.compile("(?i)nats-|nmqtt-|kv-operation$|content-type$");
    private static final String EMPTY_NAME = "%";
    private static final String SYMBOLS_OF_NAMES = "!#$&'*+-.^_`|~";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private HeaderEscapes() {}

    static String name(String name) {
        if (name.isEmpty()) {
            return EMPTY_NAME;
        }
        byte[] bytes = name.getBytes(UTF_8);
        boolean isReserved = RESERVED.matcher(name).lookingAt();
        return escape(
                bytes,
                i -> (i == 0 && isReserved)
                        || bytes[i] < 0
                        || !(Character.isLetterOrDigit(bytes[i]) || SYMBOLS_OF_NAMES.indexOf(bytes[i]) >= 0));
    }

    static String value(String value) {
        byte[] bytes = value.getBytes(UTF_8);
        return escape(
                bytes,
                i -> bytes[i] < ' '
                        || bytes[i] > '~'
                        || (bytes[i] == ' ' && (i == 0 || i == bytes.length - 1))
                        || Topics.escapedAt(bytes, i, bytes.length) >= 0);
    }

    private static String escape(byte[] bytes, IntPredicate isEscapedAt) {
        StringBuilder text = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length; i++) {
            if (isEscapedAt.test(i)) {
                HEX.toHexDigits(text.append('%'), bytes[i]);
            } else {
                text.append((char) bytes[i]);
            }
        }
        return text.toString();
    }

    static String unescapeName(String name) {
        return name.equals(EMPTY_NAME) ? "" : unescape(name);
    }

    static String unescape(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        int length = 0;
        int at = 0;
        while (at < bytes.length) {
            int escaped = Topics.escapedAt(bytes, at, bytes.length);
            bytes[length++] = escaped < 0 ? bytes[at] : (byte) escaped;
            at += escaped < 0 ? 1 : 3;
        }
        return new String(bytes, 0, length, UTF_8);
    }
}
