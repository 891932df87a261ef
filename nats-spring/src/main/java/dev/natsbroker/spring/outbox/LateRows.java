package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.outbox.table.NewRow;
import dev.natsbroker.spring.outbox.table.Tables;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.springframework.dao.DataAccessException;

/**
 * Rows whose transactions have ended, and that their threads could not write. A thread that runs while there are any writes them, those of a key
 * in order. Thread-safe.
 */
final class LateRows {

    private static final Logger log = OneLineLogger.of(JdbcOutbox.class);
    private static final long MAX_BYTES = 64L * 1024 * 1024;
    private static final int OVERHEAD_BYTES = 512;
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(1);

    private record Waiting(NewRow row, long sinceNanos) {}

    private final Tables tables;
    private final OutboxTable table;
    private final Wakeup relay;
    private final NatsClock clock;
    private final Wakeup writer = new Wakeup();
    private final Queue<Waiting> rows = new ConcurrentLinkedQueue<>();
    private final Lock lock = new ReentrantLock();
    private final Condition emptied = lock.newCondition();
    private long bytes;

    LateRows(Tables tables, OutboxTable table, Wakeup relay, NatsClock clock) {
        this.tables = tables;
        this.table = table;
        this.relay = relay;
        this.clock = clock;
    }

    private static long sizeOf(NewRow row) {
        return (long) row.bytes() + OVERHEAD_BYTES;
    }

    void add(NewRow row) {
        lock.lock();
        try {
            if (bytes >= MAX_BYTES) {
                throw new NatsException(
                        "The message to '" + row.subject()
                                + "' is lost: its transaction has ended, the outbox cannot be written, and " + bytes
                                + " bytes already wait in memory. Publish before the commit",
                        null);
            }
            rows.add(new Waiting(row, clock.nanoTime()));
            if (bytes == 0) {
                NatsClock.startFreshThread("nats-outbox-writer", this::writeAll);
            }
            bytes += sizeOf(row);
        } finally {
            lock.unlock();
        }
    }

    boolean hasKey(long keyHash) {
        return rows.stream().anyMatch(waiting -> waiting.row().keyHash() == keyHash);
    }

    Rows count() {
        Waiting oldest = rows.peek();
        return new Rows(
                rows.size(), oldest == null ? Duration.ZERO : Duration.ofNanos(clock.nanoTime() - oldest.sinceNanos()));
    }

    private void writeAll() {
        try {
            while (true) {
                long written = attempt();
                if (isEmptyWithout(written)) {
                    return;
                }
                if (written == 0) {
                    writer.await(clock, BETWEEN_ATTEMPTS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the size of what it has written. A row that was written although it failed has the same id as its repeat. */
    private long attempt() {
        Set<Long> failedKeys = new HashSet<>();
        long written = 0;
        for (Iterator<Waiting> each = rows.iterator(); each.hasNext(); ) {
            NewRow row = each.next().row();
            try {
                if (!failedKeys.contains(row.keyHash())) {
                    insert(row);
                    each.remove();
                    written += sizeOf(row);
                }
            } catch (DataAccessException e) {
                log.debug("A message to '{}' cannot be written to the outbox yet", row.subject(), e);
                failedKeys.add(row.keyHash());
            } catch (RuntimeException e) {
                log.debug("The outbox's database cannot be reached yet", e);
                break;
            }
        }
        return written;
    }

    private void insert(NewRow row) {
        tables.autoCommit(jdbc -> {
            table.insert(jdbc, row);
            return true;
        });
        relay.committed(Wakeup.OwnRow.of(row));
    }

    private boolean isEmptyWithout(long written) {
        lock.lock();
        try {
            bytes -= written;
            if (bytes == 0) {
                emptied.signalAll();
            }
            return bytes == 0;
        } finally {
            lock.unlock();
        }
    }

    private boolean awaitEmpty(long time, TimeUnit unit) throws InterruptedException {
        long left = unit.toNanos(time);
        while (bytes > 0 && left > 0) {
            left = emptied.awaitNanos(left);
        }
        return bytes == 0;
    }

    /** Waits until all are written, and otherwise says which the end of the process would lose. */
    void awaitWritten(long deadline) throws InterruptedException {
        writer.signal();
        lock.lock();
        try {
            clock.awaitUntil(deadline, this::awaitEmpty);
        } finally {
            lock.unlock();
        }
        rows.forEach(waiting -> log.error(
                "The message to '{}' with the key '{}' is lost if the application ends now: it was published after its"
                        + " transaction, and the outbox cannot be written",
                waiting.row().subject(),
                waiting.row().key()));
    }
}
