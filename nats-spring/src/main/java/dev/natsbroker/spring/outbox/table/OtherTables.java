package dev.natsbroker.spring.outbox.table;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Warns of rows that a changed schema or prefix may have left behind. It cannot fail the start, because the same tables may be those of another
 * service. Owned by the calling thread.
 */
final class OtherTables {
    private static final Logger log = LoggerFactory.getLogger("dev.natsbroker.spring.outbox.OutboxDatabase");
    /** A database with a schema for each tenant must not delay the start. */
    private static final int CHECKED_MAX = 50;

    private static final int TIMEOUT_SECONDS = 2;

    private final JdbcTemplate jdbc;
    private final TableSet own;

    OtherTables(JdbcTemplate jdbc, TableSet own) {
        this.jdbc = jdbc;
        this.own = own;
        jdbc.setQueryTimeout(TIMEOUT_SECONDS);
    }

    /** Returns the tables that it has warned of. An inbox counts only while the application's own is empty. */
    List<String> warnOfRows() {
        List<String> withRows = new ArrayList<>();
        boolean isInboxNew = !hasRows(own.inbox());
        for (TableSet other : find()) {
            if (hasRows(other.outbox())) {
                withRows.add(other.outbox());
            }
            if (isInboxNew && hasRows(other.inbox())) {
                withRows.add(other.inbox());
            }
        }
        if (!withRows.isEmpty()) {
            log.warn(
                    "The outbox uses {} and {}, but there are rows in {}. Unless those tables belong to another service or"
                            + " tenant, their messages are not published, and those that they record can be handled again."
                            + " Set nats.outbox.schema and nats.outbox.table-prefix to name them, or move the rows as"
                            + " docs/outbox.md describes",
                    own.outbox(),
                    own.inbox(),
                    withRows);
        }
        return withRows;
    }

    /** Those with the same schema or prefix come first. */
    private List<TableSet> find() {
        return jdbc
                .query(
                        "SELECT TABLE_SCHEMA, TABLE_NAME FROM INFORMATION_SCHEMA.TABLES WHERE LOWER(TABLE_NAME) LIKE '%"
                                + TableSet.LEASE + "' ORDER BY 1, 2",
                        (row, number) -> {
                            String table = row.getString(2);
                            String prefix = table.substring(0, table.length() - TableSet.LEASE.length());
                            return new TableSet(own.dialect(), row.getString(1), prefix);
                        })
                .stream()
                .filter(other ->
                        TableLookup.isPrefix(other.prefix()) && !(hasSameSchema(other) && hasSamePrefix(other)))
                .sorted(Comparator.comparing(other -> !hasSameSchema(other) && !hasSamePrefix(other)))
                .limit(CHECKED_MAX)
                .toList();
    }

    private boolean hasSameSchema(TableSet other) {
        return own.schema() == null || Objects.equals(own.schema(), other.schema());
    }

    private boolean hasSamePrefix(TableSet other) {
        return own.prefix().equalsIgnoreCase(other.prefix());
    }

    private boolean hasRows(String table) {
        try {
            return !jdbc.queryForList("SELECT 1 FROM " + table + " LIMIT 1").isEmpty();
        } catch (DataAccessException e) {
            log.debug("{} cannot be read, so it is not taken for an earlier table of this application", table, e);
            return false;
        }
    }
}
