package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.Wakeup.OwnRow;
import dev.natsbroker.spring.outbox.table.Dialect;
import dev.natsbroker.spring.outbox.table.LowWaterMark;
import dev.natsbroker.spring.outbox.table.LowWaterMark.Reading;
import dev.natsbroker.spring.outbox.table.OutboxRow;
import dev.natsbroker.spring.outbox.table.RelayLease;
import dev.natsbroker.spring.outbox.table.Scope;
import dev.natsbroker.spring.outbox.table.Tables;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ResultSetExtractor;

/**
 * Finds out with one statement whether rows are due, which they are if there are few, and whether another relay has the lease. Owned by the
 * relay's thread.
 *
 * <p>The statement leaves out the keys whose first rows are known to be held, and only checks that these still are. So parked rows and the
 * backlogs behind them cost no statement, and do not keep the {@link LowWaterMark} down.
 */
final class Poller {
    /** After this time a statement ignores the mark, for rows that somebody has inserted with their old ids. */
    static final Duration BETWEEN_FULL_SCANS = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(OutboxRelay.class);
    /** Reading the locks briefly holds up all sessions, so it is done after this time, at a poll, or after {@link Batch#MAX_ROWS} rows. */
    private static final Duration BETWEEN_SURVEYS = Duration.ofSeconds(1);

    private static final int HELD_KEYS_MAX = 1000;
    /** Sorting up to so many rows for each batch is cheaper than visiting the deleted ones in the index of the keys. */
    private static final int SHORT_BACKLOG = 10_000;

    private record Result(
            List<Poll.Row> rows,
            boolean areKeysStillHeld,
            boolean isLeased,
            @Nullable Reading reading) {}

    private final Tables tables;
    private final RelayLease lease;
    private final LongSupplier nanoTime;
    private final long surveyNanos;
    private final LowWaterMark mark;
    /** The id of the first row, by the hash of its key. */
    private final Map<Long, Long> held = new HashMap<>();

    private long markBeforeHeld;
    private boolean usesMark;
    private boolean isBacklogShort;
    private long nextSurvey;
    private long nextFullScan;

    Poller(Tables tables, RelayLease lease, Duration pollInterval, LongSupplier nanoTime) {
        this.tables = tables;
        this.lease = lease;
        this.nanoTime = nanoTime;
        this.surveyNanos = Math.min(pollInterval.toNanos(), BETWEEN_SURVEYS.toNanos());
        this.mark = new LowWaterMark(tables);
        this.nextSurvey = nanoTime.getAsLong();
        this.nextFullScan = nextSurvey;
    }

    /** Whether a relay that works through a backlog should poll in between, to raise the mark and to notice keys that are no longer held. */
    boolean isOutdated() {
        return nanoTime.getAsLong() - nextSurvey >= 0;
    }

    /** The rows of such a key may be below the mark, and must not be sent. */
    boolean isHeld(long keyHash) {
        return held.containsKey(keyHash);
    }

    /** The part of the table from which to choose a batch. */
    Scope scopeOfBatches() {
        return isBacklogShort ? scope() : Scope.WHOLE_TABLE;
    }

    private Scope scope() {
        return new Scope(mark.sql(), Set.copyOf(held.keySet()));
    }

    /** Also loads the messages of the rows that may be one of {@code own}. */
    Poll poll(Collection<OwnRow> own) {
        long now = nanoTime.getAsLong();
        if (now - nextFullScan >= 0) {
            nextFullScan = now + BETWEEN_FULL_SCANS.toNanos();
            usesMark = tables.dialect() == Dialect.POSTGRESQL;
            mark.lowerTo(LowWaterMark.NONE);
        }
        boolean isSurvey = isOutdated();
        Result result = readWithMarkIfPossible(own, isSurvey);
        if (forgetWhatHasChanged(result)) {
            return poll(own);
        }
        if (isSurvey) {
            nextSurvey = now + surveyNanos;
        }
        List<Poll.Row> due = dueRows(result.rows());
        Reading reading = result.reading();
        if (reading != null) {
            advanceMark(reading, result.rows(), now);
        }
        tables.narrowTo(scope());
        return new Poll(due, result.rows().size() > Poll.MAX_ROWS, result.isLeased());
    }

    /** Returns true if the statement has left out rows on grounds that no longer hold. */
    private boolean forgetWhatHasChanged(Result result) {
        Reading reading = result.reading();
        if (reading != null && !mark.continuesWith(reading)) {
            mark.reset();
        } else if (!result.areKeysStillHeld()) {
            mark.lowerTo(markBeforeHeld);
        } else {
            return false;
        }
        held.clear();
        return true;
    }

    private List<Poll.Row> dueRows(List<Poll.Row> rows) {
        List<Poll.Row> due = new ArrayList<>();
        Set<Long> seenKeys = new HashSet<>();
        Set<Long> waitingKeys = new HashSet<>();
        for (Poll.Row row : rows) {
            if (seenKeys.add(row.keyHash()) && row.isHeld() && held.size() < HELD_KEYS_MAX) {
                markBeforeHeld = held.isEmpty() ? mark.value() : Math.min(markBeforeHeld, mark.value());
                held.put(row.keyHash(), row.id());
            }
            if (row.isHeld()) {
                waitingKeys.add(row.keyHash());
            } else if (!waitingKeys.contains(row.keyHash())) {
                due.add(row);
            }
        }
        return due;
    }

    private void advanceMark(Reading reading, List<Poll.Row> rows, long now) {
        long firstUnseen =
                rows.size() > Poll.MAX_ROWS ? rows.get(rows.size() - 1).id() : Long.MAX_VALUE;
        long lowestId = rows.stream()
                .filter(row -> !isHeld(row.keyHash()))
                .mapToLong(Poll.Row::id)
                .min()
                .orElse(firstUnseen);
        mark.advance(reading, lowestId);
        isBacklogShort = reading.lastId() - lowestId <= SHORT_BACKLOG;
        if (mark.drawnSince(reading) >= Batch.MAX_ROWS && reading.writers() == null) {
            nextSurvey = now;
        }
    }

    private Result readWithMarkIfPossible(Collection<OwnRow> own, boolean isSurvey) {
        if (!usesMark) {
            return read(own, null);
        }
        try {
            return read(own, mark.query(isSurvey));
        } catch (DataAccessException e) {
            mark.reset();
            Result result = read(own, null);
            usesMark = false;
            log.debug("The outbox's relay cannot read the locks or the sequence of its table, and scans all of it", e);
            return result;
        }
    }

    /** Has one result row even if the table has none. The lease is read only for rows, because its row has many versions under a snapshot. */
    private String statement(Collection<OwnRow> own, @Nullable String markQuery) {
        Dialect dialect = tables.dialect();
        String isHeld = "(parked_at IS NOT NULL OR retry_at > " + dialect.now() + ")";
        String mayBeOwn =
                Scope.isIn("key_hash", own.stream().map(OwnRow::keyHash).toList()) + " AND bytes <= "
                        + own.stream().mapToInt(OwnRow::bytes).max().orElse(0) + " AND NOT " + lease.isTakenSql();
        return "SELECT held_rows, r.id, key_hash, " + isHeld + " AS is_held,"
                + " attempts > 0 OR retry_at IS NOT NULL AS was_attempted, attempts, subject,"
                + " CASE WHEN " + mayBeOwn + " THEN headers END AS headers,"
                + " CASE WHEN " + mayBeOwn + " THEN payload END AS payload,"
                + " CASE WHEN r.id IS NOT NULL THEN " + lease.isTakenSql() + " END AS is_leased"
                + (markQuery == null ? "" : ", epoch, last_id, writers")
                + " FROM (SELECT COUNT(DISTINCT key_hash) AS held_rows FROM (SELECT key_hash FROM " + tables.outbox()
                + " WHERE " + Scope.isIn("id", held.values()) + " AND " + Scope.isIn("key_hash", held.keySet())
                + " AND " + isHeld + " ORDER BY id) heads) h"
                + (markQuery == null ? "" : " CROSS JOIN (" + markQuery + ") m")
                + dialect.joinFirstRows(tables.outbox(), scope().isNotHeld(), Poll.MAX_ROWS + 1);
    }

    private Result read(Collection<OwnRow> own, @Nullable String markQuery) {
        ResultSetExtractor<Result> extractor = result -> resultOf(result, markQuery != null);
        return tables.autoCommit(jdbc -> Objects.requireNonNull(jdbc.query(statement(own, markQuery), extractor)));
    }

    private Result resultOf(ResultSet result, boolean hasReading) throws SQLException {
        result.next();
        boolean areKeysStillHeld = result.getInt("held_rows") == held.size();
        boolean isLeased = result.getBoolean("is_leased");
        Reading reading = hasReading
                ? new Reading(result.getString("epoch"), result.getLong("last_id"), result.getString("writers"))
                : null;
        List<Poll.Row> rows = new ArrayList<>();
        for (boolean hasRow = result.getObject("id") != null; hasRow; hasRow = result.next()) {
            rows.add(rowOf(result));
        }
        rows.sort(Comparator.comparingLong(Poll.Row::id));
        return new Result(rows, areKeysStillHeld, isLeased, reading);
    }

    private static Poll.Row rowOf(ResultSet row) throws SQLException {
        long id = row.getLong("id");
        long keyHash = row.getLong("key_hash");
        String headers = row.getString("headers");
        OutboxRow message = headers == null
                ? null
                : new OutboxRow(
                        id,
                        keyHash,
                        row.getString("subject"),
                        headers,
                        row.getBytes("payload"),
                        row.getInt("attempts"));
        return new Poll.Row(id, keyHash, row.getBoolean("is_held"), row.getBoolean("was_attempted"), message);
    }
}
