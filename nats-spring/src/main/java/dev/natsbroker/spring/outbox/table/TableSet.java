package dev.natsbroker.spring.outbox.table;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The three tables with one prefix in one schema, as statements name them. The schema is quoted, and the rest is not, as in the scripts.
 *
 * @param schema as the database spells it; null leaves it to the connection
 */
record TableSet(Dialect dialect, @Nullable String schema, String prefix) {
    static final String OUTBOX = "outbox";
    static final String LEASE = "outbox_lease";
    static final String INBOX = "inbox";
    static final List<String> SUFFIXES = List.of(OUTBOX, LEASE, INBOX);

    String outbox() {
        return table(OUTBOX);
    }

    String lease() {
        return table(LEASE);
    }

    String inbox() {
        return table(INBOX);
    }

    String table(String suffix) {
        return qualifier() + prefix + suffix;
    }

    String qualifier() {
        return schema == null ? "" : dialect.quote(schema) + '.';
    }
}
