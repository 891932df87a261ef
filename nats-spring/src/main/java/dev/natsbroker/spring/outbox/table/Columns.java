package dev.natsbroker.spring.outbox.table;

import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The formats of columns. Rows outlive the release that wrote them, so these must not change. */
public final class Columns {
    private static final int LABEL_LENGTH = 255;

    private Columns() {}

    /** Identifies a text of any length, regardless of the database's collation. */
    public static byte[] digest(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }

    /** As much of a text as an operator needs, in a form that every database stores. */
    public static String label(String text) {
        return text.substring(0, Math.min(text.length(), LABEL_LENGTH)).replace('\0', ' ');
    }

    /** A line {@code name:value} for each value. */
    static String text(Headers headers) {
        StringBuilder text = new StringBuilder();
        headers.forEach((name, values) -> values.forEach(
                value -> text.append(name).append(':').append(value).append('\n')));
        return text.toString();
    }

    public static Headers headers(String text) {
        Headers headers = new Headers();
        text.lines().forEach(line -> {
            int colon = line.indexOf(':');
            if (colon < 0) {
                throw new IllegalArgumentException("Header line '" + line + "' must have the form name:value");
            }
            headers.add(line.substring(0, colon), line.substring(colon + 1));
        });
        return headers;
    }
}
