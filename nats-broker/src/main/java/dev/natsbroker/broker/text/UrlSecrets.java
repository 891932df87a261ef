package dev.natsbroker.broker.text;

import java.util.regex.Pattern;

/** Redacts users, passwords and tokens in the URLs of a string before it is displayed. */
public final class UrlSecrets {
    /** Passwords are not always escaped and may contain any character, so the last @ of a word ends the user info. */
    private static final Pattern USER_INFO = Pattern.compile("://(?:[^\\s\"'/:@]*:[^\\s\"']*|[^\\s\"'/]*)@");

    private UrlSecrets() {}

    /** The text with {@code [REDACTED]} between {@code ://} and {@code @}. */
    public static String hide(String text) {
        return text.indexOf('@') < 0 || !text.contains("://")
                ? text
                : USER_INFO.matcher(text).replaceAll("://[REDACTED]@");
    }
}
