package dev.natsbroker.spring.outbox.table;

import java.time.Duration;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The right to publish, which one relay has at a time: the row of {@code nats_outbox_lease}. Owned by the relay's thread.
 *
 * <p>Design note: a row lock would occupy a connection of the pool while the relay waits for a server, and a process that hangs would keep it.
 */
public final class RelayLease {
    private final Tables tables;
    private final Duration duration;
    private final LongSupplier nanoTime;
    private final String owner = UUID.randomUUID().toString();
    private boolean isHeld;

    /** Read before the statement, so that the lease ends here no later than in the database. */
    private long renewedAt;

    public RelayLease(Tables tables, Duration duration, LongSupplier nanoTime) {
        this.tables = tables;
        this.duration = duration;
        this.nanoTime = nanoTime;
    }

    /** Takes or renews the lease; returns false if another relay has it. */
    public boolean acquire() {
        long now = nanoTime.getAsLong();
        if (!isHeld || now - renewedAt > duration.toNanos() / 3) {
            isHeld = tables.autoCommit(jdbc -> take(jdbc) || create(jdbc));
            renewedAt = now;
        }
        return isHeld;
    }

    private boolean take(JdbcTemplate jdbc) {
        Dialect dialect = tables.dialect();
        String update = "UPDATE " + tables.lease() + " SET holder = ?, expires_at = " + dialect.nowPlusMillis()
                + " WHERE id = 1 AND (holder IS NULL OR holder = ? OR expires_at < " + dialect.now() + ")";
        return jdbc.update(update, owner, duration.toMillis(), owner) == 1;
    }

    /** The schema does not bring the row, because applications' tests empty all tables. */
    private boolean create(JdbcTemplate jdbc) {
        String insert = "INSERT INTO " + tables.lease() + " (id, holder, expires_at) VALUES (1, ?, "
                + tables.dialect().nowPlusMillis() + ")";
        return jdbc.queryForList("SELECT id FROM " + tables.lease()).isEmpty()
                && tables.insertIfAbsent(jdbc, insert, owner, duration.toMillis());
    }

    /** False after a pause in which another relay may have taken over. */
    public boolean isValid() {
        return isHeld && nanoTime.getAsLong() - renewedAt < duration.toNanos();
    }

    /** Whether this relay has taken the lease and not released it, even if it has expired. */
    public boolean isHeld() {
        return isHeld;
    }

    /** The condition that another relay has the lease. */
    public String isTakenSql() {
        return "EXISTS (SELECT 1 FROM " + tables.lease() + " l WHERE l.id = 1 AND holder <> '" + owner
                + "' AND expires_at >= " + tables.dialect().now() + ")";
    }

    /** Gives the lease up; returns false if it was not held. */
    public boolean release() {
        if (!isHeld) {
            return false;
        }
        renewedAt = nanoTime.getAsLong() - duration.toNanos(); // if the statement fails, it may have had its effect
        tables.autoCommit(jdbc ->
                jdbc.update("UPDATE " + tables.lease() + " SET holder = NULL WHERE id = 1 AND holder = ?", owner));
        isHeld = false;
        return true;
    }
}
