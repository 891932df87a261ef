package dev.natsbroker.spring.debezium;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The source that has published a change, and the database that it read. Neither is enough alone: a source can be renamed or move to another server, and
 * shards that were cloned from one server have the same identity.
 *
 * @param database a hash of the database's identity
 */
record ChangeOrigin(String source, String database) {
    /** Releases up to 0.8.0 do not set it. Its values are stored, so their form stays. */
    static final String HEADER = "Change-Origin";

    private static final Pattern VALUE = Pattern.compile("([a-z0-9-]+):([0-9a-f-]+)");

    static ChangeOrigin of(String source, String identity) {
        UUID hash = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8));
        return new ChangeOrigin(source, hash.toString().substring(0, 13));
    }

    /** Null for any text but such a header. */
    static @Nullable ChangeOrigin fromHeader(@Nullable String header) {
        Matcher value = VALUE.matcher(header == null ? "" : header);
        return value.matches() ? new ChangeOrigin(value.group(1), value.group(2)) : null;
    }

    String toHeader() {
        return source + ":" + database;
    }
}
