package dev.natsbroker.broker.connection;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Redacts secrets before they are logged. A JWT counts as one, because a bearer token alone authenticates, and an auth callout's has the password. */
public final class Secrets {
    private static final Pattern VALUE_OF_SECRET = Pattern.compile(
            "\"(?:pass\\w*|auth_token\\w*|sig|proxy_sig|nkey|jwt)\"\\s*:\\s*\"", Pattern.CASE_INSENSITIVE);

    /** Each alternative has one group, for the text before the secret. A payload is quoted, and may be cut off anywhere. */
    private static final Pattern IN_TRAFFIC = Pattern.compile(String.join(
            "|",
            "(\\$PROOF)\\S{32}",
            "(\\\\\"producer\\\\\":\\{\\\\\"key\\\\\":\\\\\")\\p{XDigit}+",
            "(eyJ[\\w-]{8,512}+\\.)eyJ[\\w-]*+(?:\\.[\\w-]+)?",
            "(\\\\n(?i:(?:proxy-)?authorization): *+)[^\\\\\"]+"));

    private Secrets() {}

    /** A line about a subject or a message, without the secrets and keys of producers, JWTs, and the values of {@code Authorization} headers. */
    public static String redactTraffic(String line) {
        return IN_TRAFFIC.matcher(line).replaceAll("$1$2$3$4[REDACTED]");
    }

    /** CONNECT options without their secrets. Matches field names case-insensitively, as the parser does, and tolerates truncated JSON. */
    static String redact(String json) {
        Matcher matcher = VALUE_OF_SECRET.matcher(json);
        StringBuilder text = new StringBuilder(json.length());
        int copied = 0;
        while (matcher.find(copied)) {
            text.append(json, copied, matcher.end()).append("[REDACTED]");
            copied = endOfValue(json, matcher.end());
        }
        return text.append(json, copied, json.length()).toString();
    }

    /** The position of the quote that ends the string, or the end of the text. */
    private static int endOfValue(String json, int start) {
        int i = start;
        while (i < json.length() && json.charAt(i) != '"') {
            i += json.charAt(i) == '\\' ? 2 : 1;
        }
        return Math.min(i, json.length());
    }
}
