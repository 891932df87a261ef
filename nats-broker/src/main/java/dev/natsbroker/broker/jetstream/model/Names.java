package dev.natsbroker.broker.jetstream.model;

import java.nio.charset.StandardCharsets;

/** The rules for names of streams and consumers. */
public final class Names {
    /** The maximum length of the name of a stream or durable, in bytes. */
    public static final int LENGTH_MAX = 255;

    private static final String FORBIDDEN = " \t\r\n\f.*>";
    private static final String PATH_SEPARATORS = "\\/";

    private Names() {}

    /** Whether a stream or consumer may have this name, whatever its length: not empty, one token, no path separators. */
    public static boolean isValid(String name) {
        return !name.isEmpty() && containsNone(name, FORBIDDEN) && !hasPathSeparator(name);
    }

    /** Whether it contains a slash or a backslash, for which nats-server has a separate error. */
    public static boolean hasPathSeparator(String name) {
        return !containsNone(name, PATH_SEPARATORS);
    }

    /** Whether the name is too long for a stream or a durable. */
    public static boolean isTooLong(String name) {
        return lengthOf(name) > LENGTH_MAX;
    }

    /** The length in bytes, the unit of all limits. */
    public static int lengthOf(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static boolean containsNone(String name, String forbidden) {
        for (int i = 0; i < forbidden.length(); i++) {
            if (name.indexOf(forbidden.charAt(i)) >= 0) {
                return false;
            }
        }
        return true;
    }
}
