package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.outbox.Wakeup.OwnRow;
import dev.natsbroker.spring.outbox.table.Joined;
import dev.natsbroker.spring.outbox.table.NewRow;
import dev.natsbroker.spring.outbox.table.Tables;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Writes a row in the way that the calling thread's transaction allows, and never with a second connection. Thread-safe. */
final class RowWriter {

    private static final Logger log = OneLineLogger.of(JdbcOutbox.class);

    private final OutboxDatabase database;
    private final Function<Tables, OutboxRows> rows;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    RowWriter(OutboxDatabase database, Function<Tables, OutboxRows> rows) {
        this.database = database;
        this.rows = rows;
    }

    void write(NewRow row, Phase phase) {
        switch (phase) {
            case NONE -> inOwnTransaction(row);
            case OPEN, FOREIGN -> failingWithRollback(() -> inCurrentTransaction(row));
            case ENDED -> afterCompletion(row, () -> onEndedConnection(row));
            case FOREIGN_ENDED -> afterCompletion(row, () -> inOwnTransaction(row));
            case ENDED_WITH_BUSY_CONNECTION -> afterCompletion(row, () -> later(row));
            case REJOINED -> TransactionSynchronizationManager.registerSynchronization(new Rejoined(row));
        }
    }

    /** For a {@code TransactionException} from a {@code beforeCommit} callback Spring does not roll back, and its cleanup then commits. */
    private static void failingWithRollback(Runnable writing) {
        try {
            writing.run();
        } catch (TransactionException e) {
            boolean isInCallback = StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getMethodName().equals("beforeCommit")));
            throw isInCallback ? new NatsException(String.valueOf(e.getMessage()), e) : e;
        }
    }

    private void inOwnTransaction(NewRow row) {
        new TransactionTemplate(database.transactionManager())
                .executeWithoutResult(status -> inCurrentTransaction(row));
    }

    private void inCurrentTransaction(NewRow row) {
        Joined joined = database.inCurrentTransaction();
        OutboxRows target = rows.apply(joined.tables());
        target.table().insert(joined.jdbc(), row);
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new Inserted(target.wakeup(), OwnRow.of(row)));
        }
    }

    /** Spring would only log an exception, and the application's caller would see success. So a row that fails is written later. */
    private void afterCompletion(NewRow row, Runnable writing) {
        if (!hasWarned.getAndSet(true)) {
            log.warn(
                    "A message to '{}' is published after its transaction has ended, so a crash in between would lose it, and a later"
                            + " transaction's message can overtake it. Publish"
                            + " in the transaction, or with @TransactionalEventListener(phase = BEFORE_COMMIT). This is logged once",
                    row.subject());
        }
        try {
            LateRows late = lateRows();
            if (late.hasKey(row.keyHash())) {
                late.add(row);
            } else {
                writing.run();
            }
        } catch (RuntimeException e) {
            log.warn("A message to '{}' waits in memory until it can be written to the outbox", row.subject(), e);
            later(row);
        }
    }

    private void onEndedConnection(NewRow row) {
        OutboxRows target = rows.apply(database.currentTables());
        database.commitAfterCompletion(jdbc -> target.table().insert(jdbc, row));
        target.wakeup().committed(OwnRow.of(row));
    }

    private void later(NewRow row) {
        lateRows().add(row);
    }

    private LateRows lateRows() {
        return rows.apply(database.currentOrDefaultTables()).late();
    }

    /** Which callbacks a synchronization has received shows when it was registered. Owned by the transaction's thread. */
    private abstract static class Callbacks implements TransactionSynchronization {

        boolean sawBeforeCompletion;
        boolean sawAfterCommit;

        @Override
        public void beforeCompletion() {
            sawBeforeCompletion = true;
        }

        @Override
        public void afterCommit() {
            sawAfterCommit = true;
        }
    }

    /** Writes a row if the method that has joined too late succeeds. Spring reports its status as unknown either way. */
    private final class Rejoined extends Callbacks {

        private final NewRow row;

        Rejoined(NewRow row) {
            this.row = row;
        }

        @Override
        public void afterCompletion(int status) {
            if (sawAfterCommit || !sawBeforeCompletion) {
                write(row, database.phase());
            }
        }
    }

    /** Wakes the relay. If the transaction's manager is not followed, it also finds out that the row came after the commit. */
    private final class Inserted extends Callbacks {

        private final Wakeup relay;
        private final OwnRow row;

        Inserted(Wakeup relay, OwnRow row) {
            this.relay = relay;
            this.row = row;
        }

        @Override
        public void afterCompletion(int status) {
            boolean isFromAfterCommit = status == STATUS_COMMITTED && !sawBeforeCompletion;
            boolean hasRejoined = status == STATUS_UNKNOWN && sawAfterCommit;
            if (isFromAfterCommit || hasRejoined) {
                database.commitAfterCompletion(jdbc -> {});
            }
            if (status != STATUS_ROLLED_BACK) {
                relay.committed(row);
            }
        }
    }
}
