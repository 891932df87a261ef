package dev.natsbroker.spring.outbox.table;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An id up to which PostgreSQL's outbox has no rows of interest and will get none, so that statements need not visit the deleted rows that an
 * open snapshot keeps. Owned by the relay's thread.
 *
 * <p>Ids are drawn before the commit, so the mark rises in three steps. A statement reads the last id that was drawn, and then the transactions
 * that have locked the table for writing. Once these have ended, the id is <em>settled</em>. A later statement sees all rows up to it.
 *
 * <p>Design note: {@code pg_current_snapshot} would not do. An insert draws its id before its transaction has a number, a snapshot does not list
 * the newest running transactions, and any long transaction of the server would hold the mark back. The lock is taken before the id is drawn.
 */
public final class LowWaterMark {
    public static final long NONE = Long.MIN_VALUE;

    /**
     * The result of {@link #query}.
     *
     * @param epoch changes with a restart or a failover, and when the table or its sequence is truncated, restarted or replaced
     * @param writers their virtual transaction ids, with commas between them; null if they were not asked for, or the database does not tell
     */
    public record Reading(
            String epoch, long lastId, @Nullable String writers) {}

    private final Tables tables;
    private String epoch = "";
    private long mark = NONE;
    private long settled = NONE;
    /** Is settled when {@link #writers} is empty. */
    private long candidate = NONE;

    private final Set<String> writers = new HashSet<>();

    public LowWaterMark(Tables tables) {
        this.tables = tables;
    }

    public long value() {
        return mark;
    }

    /** How many ids were drawn after the last one whose writers are known. */
    public long drawnSince(Reading reading) {
        return candidate == NONE ? 0 : reading.lastId() - candidate;
    }

    /** The mark as an expression that is {@link #NONE} in any other epoch; null if there is none. */
    @Nullable
    public String sql() {
        return mark == NONE
                ? null
                : "CASE WHEN " + epochSql() + " = " + Dialect.literal(epoch) + " THEN " + mark + " ELSE " + NONE
                        + " END";
    }

    /**
     * A query for one {@link Reading}. A role that may not read the sequence gets the highest id that it sees. The locks are read after the id,
     * because their query depends on it, and are believed only if they show this statement's own: not all that calls itself PostgreSQL has them.
     */
    public String query(boolean withWriters) {
        String lastId = "COALESCE(CASE WHEN has_sequence_privilege(" + sequence() + ", 'SELECT,USAGE') THEN"
                + " pg_sequence_last_value(" + sequence() + ") END, GREATEST(" + Math.max(0, candidate)
                + ", (SELECT MAX(id) FROM " + tables.outbox() + " WHERE id > " + mark + ")))";
        String locks =
                "(SELECT CASE WHEN bool_or(pid = pg_backend_pid()) THEN COALESCE(string_agg(virtualtransaction, ',')"
                        + " FILTER (WHERE mode = 'RowExclusiveLock'), '') END FROM pg_locks WHERE relation = " + table()
                        + " AND last_id IS NOT NULL)";
        return "SELECT " + epochSql() + " AS epoch, last_id, " + (withWriters ? locks : "NULL") + " AS writers"
                + " FROM (SELECT " + lastId + " AS last_id OFFSET 0) drawn OFFSET 0";
    }

    private String epochSql() {
        return "format('%s %s %s', EXTRACT(EPOCH FROM pg_postmaster_start_time()), pg_relation_filenode(" + table()
                + "), pg_relation_filenode(" + sequence() + "))";
    }

    private String table() {
        return Dialect.literal(tables.outbox()) + "::regclass";
    }

    private String sequence() {
        return "pg_get_serial_sequence(" + Dialect.literal(tables.outbox()) + ", 'id')::regclass";
    }

    /** Whether ids have only risen since the last reading. */
    public boolean continuesWith(Reading reading) {
        return candidate == NONE || (reading.epoch().equals(epoch) && reading.lastId() >= candidate);
    }

    /** Takes the result of a statement that has found no row of interest below {@code lowestId}. */
    public void advance(Reading reading, long lowestId) {
        mark = lowestId > settled ? settled : Math.max(NONE + 1, lowestId) - 1;
        epoch = reading.epoch();
        String text = reading.writers();
        if (text == null) {
            return;
        }
        List<String> current = text.isEmpty() ? List.of() : List.of(text.split(","));
        writers.retainAll(current);
        if (writers.isEmpty()) {
            settled = current.isEmpty() ? reading.lastId() : candidate;
            candidate = reading.lastId();
            writers.addAll(current);
        }
    }

    /** Has the next statement look at rows again that were of no interest. */
    public void lowerTo(long id) {
        mark = Math.min(mark, id);
    }

    public void reset() {
        mark = NONE;
        settled = NONE;
        candidate = NONE;
        writers.clear();
    }
}
