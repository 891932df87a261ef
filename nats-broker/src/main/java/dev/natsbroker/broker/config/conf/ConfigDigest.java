package dev.natsbroker.broker.config.conf;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The digest of a configuration: SHA-256 over its values as JSON, written exactly as nats-server's JSON encoder does: keys in order, {@code <
 * > &} escaped, a trailing newline.
 */
final class ConfigDigest {

    private ConfigDigest() {}

    static String of(Map<String, ConfigValue> values) {
        StringBuilder json = new StringBuilder();
        appendMap(json, values);
        json.append('\n');
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(json.toString().getBytes(StandardCharsets.UTF_8));
            return "sha256:" + HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK lacks SHA-256, which every JDK must have", e);
        }
    }

    private static void appendMap(StringBuilder json, Map<String, ConfigValue> values) {
        List<String> keys = new ArrayList<>(values.keySet());
        keys.sort(ConfigDigest::compareAsUtf8);
        json.append('{');
        String separator = "";
        for (String key : keys) {
            json.append(separator);
            appendString(json, key);
            json.append(':');
            append(json, Objects.requireNonNull(values.get(key)));
            separator = ",";
        }
        json.append('}');
    }

    /** UTF-8 byte order equals code point order, which differs from {@link String#compareTo}. */
    private static int compareAsUtf8(String one, String other) {
        int common = Math.min(one.length(), other.length());
        for (int i = 0; i < common; i++) {
            if (one.charAt(i) != other.charAt(i)) {
                return one.codePointAt(i) - other.codePointAt(i);
            }
        }
        return one.length() - other.length();
    }

    private static void append(StringBuilder json, ConfigValue value) {
        switch (value.typed()) {
            case ConfigData.Text text -> appendString(json, text.value());
            case ConfigData.Bool _, ConfigData.Whole _ -> json.append(value.data());
            case ConfigData.Decimal number -> json.append(GoFormat.jsonNumber(number.value()));
            case ConfigData.Date date -> json.append('"').append(date.value()).append('"');
            case ConfigData.Array array -> appendArray(json, array.value());
            case ConfigData.Block block -> appendMap(json, block.value());
        }
    }

    private static void appendArray(StringBuilder json, List<ConfigValue> elements) {
        json.append('[');
        String separator = "";
        for (ConfigValue element : elements) {
            json.append(separator);
            append(json, element);
            separator = ",";
        }
        json.append(']');
    }

    private static void appendString(StringBuilder json, String text) {
        json.append('"');
        int from = 0;
        for (int at = nextEscaped(text, 0); at >= 0; at = nextEscaped(text, from)) {
            json.append(text, from, at).append(escape(text.charAt(at)));
            from = at + 1;
        }
        json.append(text.substring(from)).append('"');
    }

    private static int nextEscaped(String text, int from) {
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' '
                    || c == '"'
                    || c == '\\'
                    || c == '<'
                    || c == '>'
                    || c == '&'
                    || c == '\u2028'
                    || c == '\u2029') {
                return i;
            }
        }
        return -1;
    }

    private static String escape(char c) {
        return switch (c) {
            case '"' -> "\\\"";
            case '\\' -> "\\\\";
            case '\b' -> "\\b";
            case '\f' -> "\\f";
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u" + HexFormat.of().toHexDigits(c);
        };
    }
}
