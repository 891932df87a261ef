package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.outbox.table.Tables;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outbox's rows in one database. Thread-safe.
 *
 * @since 0.5.0
 */
public final class OutboxRows {

    private static final Logger log = LoggerFactory.getLogger(JdbcOutbox.class);

    private final Tables tables;
    private final OutboxTable table;
    private final Wakeup wakeup = new Wakeup();
    private final LateRows late;

    OutboxRows(Tables tables, NatsClock clock) {
        this.tables = tables;
        this.table = new OutboxTable(tables);
        this.late = new LateRows(tables, table, wakeup, clock);
    }

    /** Counts the rows. Those that this instance has yet to write count as waiting. */
    public Backlog backlog() {
        Rows unwritten = late.count(); // first, so that one that is written meanwhile is not missed
        Backlog written = table.backlog();
        return new Backlog(written.waiting().plus(unwritten), written.parked());
    }

    /** Returns up to {@code limit} parked messages, the oldest first. */
    public List<ParkedMessage> parked(int limit) {
        return table.parked(limit);
    }

    /** Has a parked message published again; returns false if no parked message has this id. */
    public boolean retry(long id) {
        boolean isFound = table.unpark(id);
        wakeup.signal();
        return isFound;
    }

    /** Deletes a parked message, so that its key continues; returns false if no parked message has this id. */
    public boolean discard(long id) {
        boolean isFound = table.deleteParked(id);
        if (isFound) {
            log.warn(
                    "The parked row {} of {} is discarded, and its message will not be published", id, tables.outbox());
        }
        wakeup.signal();
        return isFound;
    }

    Tables tables() {
        return tables;
    }

    OutboxTable table() {
        return table;
    }

    Wakeup wakeup() {
        return wakeup;
    }

    LateRows late() {
        return late;
    }
}
