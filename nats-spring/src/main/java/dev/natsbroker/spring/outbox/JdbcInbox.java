package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.outbox.table.Dialect;
import dev.natsbroker.spring.outbox.table.InboxRows;
import dev.natsbroker.spring.outbox.table.Joined;
import dev.natsbroker.spring.outbox.table.Tables;
import dev.natsbroker.spring.transaction.Inbox;
import dev.natsbroker.spring.transaction.JoiningInbox;
import io.nats.client.Message;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Records handled messages in the table {@code nats_inbox}, and writes results to the outbox in the same database. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class JdbcInbox implements Inbox {
    private static final TransactionDefinition NEW_TRANSACTION =
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

    private static final int PRUNE_BATCH = 500;
    private static final int COUNTED_ROWS = 10_000;

    private final JoiningInbox joining = new Joining();
    private final JdbcOutbox outbox;
    private final OutboxDatabase database;

    /** Creates the inbox that belongs to an outbox. */
    public JdbcInbox(JdbcOutbox outbox) {
        this.outbox = outbox;
        this.database = outbox.database();
    }

    @Override
    public void inTransaction(Work work) throws Exception {
        PlatformTransactionManager manager = database.transactionManager();
        TransactionStatus status = manager.getTransaction(NEW_TRANSACTION);
        try {
            joining.inCurrentTransaction(work);
        } catch (Throwable failure) {
            try {
                manager.rollback(status);
            } catch (RuntimeException e) {
                failure.addSuppressed(e);
            }
            throw failure;
        }
        manager.commit(status); // throws if a participant has marked the transaction as rollback-only
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    @Override
    public JoiningInbox joining() {
        return joining;
    }

    /** Number and age of the rows, of all tenants. Above 10,000 a table's number is the database's estimate, so that it is not read. */
    public Rows rows() {
        return database.databases().all().values().stream()
                .map(JdbcInbox::rowsIn)
                .reduce(Rows::plus)
                .orElseThrow();
    }

    private static Rows rowsIn(Tables tables) {
        Dialect dialect = tables.dialect();
        return tables.autoCommit(jdbc -> {
            long count = number(
                    jdbc,
                    "SELECT COUNT(*) FROM (SELECT id FROM " + tables.inbox() + " LIMIT " + COUNTED_ROWS + ") counted");
            return Rows.of(
                    count < COUNTED_ROWS ? count : Math.max(count, number(jdbc, tables.estimateInboxRows())),
                    number(jdbc, "SELECT " + dialect.millisSince("MIN(created_at)") + " FROM " + tables.inbox()));
        });
    }

    private static long number(JdbcTemplate jdbc, String query) {
        return Objects.requireNonNullElse(jdbc.queryForObject(query, Long.class), 0L);
    }

    NatsClock clock() {
        return outbox.connections().getClock();
    }

    /** The tables of each tenant, by its name. */
    Map<String, Tables> databases() {
        return database.databases().all();
    }

    /** Deletes one batch of the rows that are older than {@code retention}; returns whether there may be more. */
    static boolean prune(Tables tables, Duration retention) {
        Dialect dialect = tables.dialect();
        List<byte[]> ids = tables.autoCommit(jdbc -> jdbc.query(
                "SELECT id FROM " + tables.inbox() + " WHERE created_at < " + dialect.nowPlusMillis()
                        + " ORDER BY created_at LIMIT " + PRUNE_BATCH,
                (row, number) -> row.getBytes(1),
                -retention.toMillis()));
        if (!ids.isEmpty()) {
            // A row may have been renewed since it was selected.
            String delete = dialect.deleteByIds(tables.inbox(), Collections.nCopies(ids.size(), "?"))
                    + " AND created_at < " + dialect.nowPlusMillis();
            Object[] values = Stream.concat(ids.stream(), Stream.of(-retention.toMillis()))
                    .toArray();
            tables.autoCommit(jdbc -> jdbc.update(delete, values));
        }
        return ids.size() == PRUNE_BATCH;
    }

    private final class Joining implements JoiningInbox {
        @Override
        public void inCurrentTransaction(Work work) throws Exception {
            Recording recording = new Recording();
            work.run(recording);
            recording.requireIntact();
        }

        @Override
        public boolean hasTenants() {
            return database.databases().hasTenants();
        }

        @Override
        public boolean isRouted() {
            return database.isRouted();
        }

        @Override
        public boolean canJoin(PlatformTransactionManager manager) {
            if (manager.equals(database.transactionManager())) {
                return true;
            }
            try {
                new TransactionTemplate(manager, NEW_TRANSACTION)
                        .executeWithoutResult(status -> database.inCurrentTransaction());
                return true;
            } catch (IllegalTransactionStateException e) {
                return false;
            } catch (CannotCreateTransactionException e) {
                return true; // it may need a tenant; each record checks again
            }
        }
    }

    /** Owned by the transaction's thread. */
    private final class Recording implements Transaction {
        private byte @Nullable [] firstId;

        @Override
        public boolean record(String consumer, String messageId) {
            return record(consumer, messageId, List.of());
        }

        @Override
        public boolean record(String consumer, String messageId, List<String> origin) {
            byte[] id = new InboxRows(database.inCurrentTransaction(), consumer, messageId).insert(origin);
            if (firstId == null) {
                firstId = id;
            }
            return id != null;
        }

        @Override
        public void publish(String key, Message result) {
            outbox.add(key, result);
        }

        /**
         * The work may have caught an error with which the database has ended the transaction: any in PostgreSQL, a deadlock in the others.
         * The commit would then succeed, without the work's changes.
         */
        void requireIntact() {
            byte[] id = firstId;
            if (id == null) {
                return;
            }
            Joined joined = database.inCurrentTransaction();
            String query = "SELECT 1 FROM " + joined.tables().inbox() + " WHERE id = ?";
            if (joined.jdbc().queryForList(query, new Object[] {id}).isEmpty()) {
                throw new UnexpectedRollbackException(
                        "The database has rolled back the listener's transaction; do not catch its errors");
            }
        }
    }
}
