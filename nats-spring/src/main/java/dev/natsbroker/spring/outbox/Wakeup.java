package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.outbox.table.NewRow;
import dev.natsbroker.spring.outbox.table.OutboxRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tells the relay that there may be work. Signals that arrive while it is busy count as one. Thread-safe. */
final class Wakeup {
    /** A row that this instance has committed. Its headers have the message's id, which tells it from other rows. */
    record OwnRow(long keyHash, String headers, int bytes) {
        static OwnRow of(NewRow row) {
            return new OwnRow(row.keyHash(), row.headers(), row.bytes());
        }

        static OwnRow of(OutboxRow row) {
            return new OwnRow(row.keyHash(), row.headers(), row.headers().length() + row.payload().length);
        }
    }

    private final BlockingQueue<Boolean> signal = new ArrayBlockingQueue<>(1);
    private final BlockingQueue<OwnRow> committed = new ArrayBlockingQueue<>(Poll.MAX_ROWS);
    private final AtomicBoolean isForAnyRow = new AtomicBoolean();

    /** Any row may be due. The relay takes the lease for it. */
    void signal() {
        isForAnyRow.set(true);
        signal.offer(true);
    }

    /** This row has committed. If there are few rows, the relay sends it without the lease, which saves most statements. */
    void committed(OwnRow row) {
        if (committed.offer(row)) {
            signal.offer(true);
        } else {
            signal();
        }
    }

    void await(NatsClock clock, Duration limit) throws InterruptedException {
        clock.awaitUntil(clock.deadlineAfter(limit), (left, unit) -> signal.poll(left, unit) != null);
    }

    /** Forgets the signals so far, because the caller is about to act on them. */
    void clear() {
        signal.clear();
    }

    List<OwnRow> takeCommitted() {
        List<OwnRow> rows = new ArrayList<>();
        committed.drainTo(rows);
        return rows;
    }

    boolean takeSignalForAnyRow() {
        return isForAnyRow.getAndSet(false);
    }
}
