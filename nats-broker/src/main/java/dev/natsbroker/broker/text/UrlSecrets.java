package dev.natsbroker.broker.text;

import java.util.regex.Pattern;

/** Takes users, passwords and tokens out of the URLs in a text, before somebody sees it. */
public final class UrlSecrets {
    /** A password may hold any sign, as people don't always escape them; so the last @ of a word counts. */
    private static final Pattern USER_INFO = Pattern.compile("://(?:[^\\s\"'/:@]*:[^\\s\"']*|[^\\s\"'/]*)@");

    private UrlSecrets() {}

    /** The text with {@code [REDACTED]} between {@code ://} and {@code @}. */
    public static String hide(String text) {
        return text.indexOf('@') < 0 || !text.contains("://")
                ? text
                : USER_INFO.matcher(text).replaceAll("://[REDACTED]@");
    }
}
