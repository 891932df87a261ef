package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.table.Columns;
import dev.natsbroker.spring.outbox.table.Dialect;
import dev.natsbroker.spring.outbox.table.NewRow;
import dev.natsbroker.spring.outbox.table.OutboxRow;
import dev.natsbroker.spring.outbox.table.Scope;
import dev.natsbroker.spring.outbox.table.Tables;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The statements on {@code nats_outbox}. Thread-safe.
 *
 * <p>The relay's statements have their numbers as literals. PostgreSQL would keep the plan of a prepared one from when the table was nearly
 * empty, and then read the whole of a backlog for each batch.
 */
final class OutboxTable {
    private final Tables tables;
    private final Dialect dialect;

    /** A row without its message; {@code isHeld} if it is parked, or its next attempt is not due. */
    record Entry(long id, long keyHash, int bytes, boolean isHeld) {}

    /** A row that a stream has stored. */
    record Sent(long id, long keyHash) {}

    OutboxTable(Tables tables) {
        this.tables = tables;
        this.dialect = tables.dialect();
    }

    /** The insert of a {@link NewRow}, with a driver's markers for its six values. */
    static String insertOf(Tables tables, Supplier<String> marker) {
        return "INSERT INTO " + tables.outbox()
                + " (key_hash, ordering_key, subject, headers, payload, bytes, created_at) VALUES ("
                + String.join(", ", Stream.generate(marker).limit(6).toList()) + ", "
                + tables.dialect().now() + ")";
    }

    void insert(JdbcTemplate jdbc, NewRow row) {
        jdbc.update(
                insertOf(tables, () -> "?"),
                row.keyHash(),
                row.key(),
                row.subject(),
                row.headers(),
                row.payload(),
                row.bytes());
    }

    Tables tables() {
        return tables;
    }

    /** The rows of the keys in a range, each key from its oldest row. With a mark, {@code OFFSET 0} makes PostgreSQL begin there. */
    List<Entry> entries(Scope scope, long firstKeyHash, long lastKeyHash, int limit) {
        String rows = scope.mark() == null
                ? tables.outbox()
                : "(SELECT id, key_hash, bytes, parked_at, retry_at FROM " + tables.outbox() + " WHERE "
                        + scope.isAboveMark() + " ORDER BY id OFFSET 0) recent";
        return tables.autoCommit(jdbc -> jdbc.query(
                "SELECT id, key_hash, bytes, parked_at IS NOT NULL OR retry_at > " + dialect.now() + " FROM " + rows
                        + " WHERE key_hash BETWEEN " + firstKeyHash + " AND " + lastKeyHash
                        + " ORDER BY key_hash, id LIMIT " + limit,
                (row, number) -> new Entry(row.getLong(1), row.getLong(2), row.getInt(3), row.getBoolean(4))));
    }

    /** Those of the rows that still exist, the oldest first. */
    List<OutboxRow> load(List<Long> ids) {
        return tables.autoCommit(jdbc -> jdbc.query(
                "SELECT id, key_hash, subject, headers, payload, attempts FROM " + tables.outbox()
                        + Dialect.whereIdIn(ids.stream().map(Object::toString).toList()) + " ORDER BY id",
                (row, number) -> new OutboxRow(
                        row.getLong(1),
                        row.getLong(2),
                        row.getString(3),
                        row.getString(4),
                        row.getBytes(5),
                        row.getInt(6))));
    }

    void delete(List<Sent> stored) {
        for (int from = 0; from < stored.size(); from += Batch.MAX_ROWS) {
            List<Sent> rows = stored.subList(from, Math.min(stored.size(), from + Batch.MAX_ROWS));
            List<String> ids = rows.stream().map(row -> Long.toString(row.id())).toList();
            tables.autoCommit(jdbc -> jdbc.update(dialect.deleteByIds(tables.outbox(), ids) + andKeysOf(rows)));
        }
    }

    /** In a table that it takes to be empty, PostgreSQL may look for an id in the index of the keys. For many rows, the pairs would be too many. */
    private String andKeysOf(List<Sent> rows) {
        return dialect == Dialect.POSTGRESQL && rows.size() <= Poll.MAX_ROWS
                ? " AND "
                        + Scope.isIn(
                                "key_hash", rows.stream().map(Sent::keyHash).toList())
                : "";
    }

    void hold(List<Outcome.Pending> pending) {
        update(
                "retry_at = " + dialect.nowPlusMillis(),
                pending.stream()
                        .map(row -> new Object[] {row.timeout().toMillis(), row.id()})
                        .toList());
    }

    void postpone(List<Outcome.Failed> failed) {
        update(
                "attempts = attempts + 1, reason = ?, retry_at = " + dialect.nowPlusMillis(),
                failed.stream()
                        .map(row -> new Object[] {
                            Columns.label(row.reason()), row.retryDelay().toMillis(), row.id()
                        })
                        .toList());
    }

    void park(List<Outcome.Rejected> rejected) {
        update(
                "attempts = attempts + 1, reason = ?, retry_at = NULL, parked_at = " + dialect.now(),
                rejected.stream()
                        .map(row -> new Object[] {Columns.label(row.reason()), row.id()})
                        .toList());
    }

    private void update(String assignments, List<Object[]> rows) {
        if (!rows.isEmpty()) {
            tables.autoCommit(jdbc ->
                    jdbc.batchUpdate("UPDATE " + tables.outbox() + " SET " + assignments + " WHERE id = ?", rows));
        }
    }

    boolean unpark(long id) {
        return changeParked("UPDATE " + tables.outbox() + " SET parked_at = NULL", id);
    }

    boolean deleteParked(long id) {
        return changeParked("DELETE FROM " + tables.outbox(), id);
    }

    private boolean changeParked(String change, long id) {
        return tables.autoCommit(jdbc -> jdbc.update(change + " WHERE id = ? AND parked_at IS NOT NULL", id) == 1);
    }

    List<ParkedMessage> parked(int limit) {
        return tables.autoCommit(jdbc -> jdbc.query(
                "SELECT id, ordering_key, subject, COALESCE(reason, '') FROM " + allRows()
                        + " WHERE parked_at IS NOT NULL ORDER BY id LIMIT " + limit,
                (row, number) ->
                        new ParkedMessage(row.getLong(1), row.getString(2), row.getString(3), row.getString(4))));
    }

    Backlog backlog() {
        String query = "SELECT COUNT(*) - COUNT(parked_at), "
                + dialect.millisSince("MIN(CASE WHEN parked_at IS NULL THEN created_at END)")
                + ", COUNT(parked_at), "
                + dialect.millisSince("MIN(CASE WHEN parked_at IS NOT NULL THEN created_at END)")
                + " FROM " + allRows();
        return tables.autoCommit(jdbc -> Objects.requireNonNull(jdbc.queryForObject(
                query,
                (row, number) -> new Backlog(
                        Rows.of(row.getLong(1), row.getLong(2)), Rows.of(row.getLong(3), row.getLong(4))))));
    }

    private String allRows() {
        return tables.scope().allRowsOf(tables.outbox());
    }
}
