package dev.natsbroker.spring.outbox.table;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Where to look for the tables: in {@code schema}, or without one in the connection's, and then in the fallbacks. */
public record TableLookup(@Nullable String schema, String prefix, List<String> fallbackSchemas) {
    /** With {@code outbox_lease} it has to fit into the 63 characters of PostgreSQL. */
    private static final Pattern PREFIX = Pattern.compile("([A-Za-z_][A-Za-z0-9_]{0,50})?");

    public static boolean isPrefix(String text) {
        return PREFIX.matcher(text).matches();
    }
}
