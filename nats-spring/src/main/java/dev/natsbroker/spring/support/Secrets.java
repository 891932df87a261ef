package dev.natsbroker.spring.support;

import java.io.IOException;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Keeps URL credentials ({@code nats://user:password@host}) out of logs, events, health and exceptions.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class Secrets {
    /** Matches up to the last @ of a URL, since a password may contain one. A list may have several URLs without whitespace between them. */
    private static final Pattern USER = Pattern.compile("(?<=://)(?:(?!://)\\S)*@");

    private Secrets() {}

    /** Removes the credentials from all URLs in {@code text}. */
    public static String hide(String text) {
        return text.indexOf('@') < 0 ? text : USER.matcher(text).replaceAll("");
    }

    /** Removes the credentials from all URLs in the string; returns null for null. */
    public static @Nullable String hideIn(@Nullable String text) {
        return text == null ? null : hide(text);
    }

    /** Removes the credentials from a server address, with or without a scheme. */
    public static String hideInAddress(String address) {
        return address.contains("://") ? hide(address) : address.substring(address.lastIndexOf('@') + 1);
    }

    /** Returns the failure itself if neither it nor a cause contains credentials, otherwise an equivalent exception without them. */
    public static <T extends Throwable> Throwable hideIn(T failure) {
        for (Throwable t = failure; t != null; t = t.getCause()) {
            String message = t.getMessage();
            if (message != null && !hide(message).equals(message)) {
                IOException safe = new IOException(hide(failure.toString()));
                safe.setStackTrace(failure.getStackTrace());
                return safe;
            }
        }
        return failure;
    }
}
