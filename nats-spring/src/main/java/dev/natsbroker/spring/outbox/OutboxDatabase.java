package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsException;
import java.sql.Connection;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The database that has the tables of outbox and inbox: PostgreSQL, MySQL, MariaDB or H2. Thread-safe.
 *
 * @since 0.4.0
 */
public final class OutboxDatabase {
    private final DataSource dataSource;
    private final PlatformTransactionManager transactionManager;
    private final JdbcTemplate joining;
    private final Tables tables;

    /**
     * Connects to find out which database it is.
     *
     * @param transactionManager manages the transactions of {@code dataSource}, through JDBC or JPA
     * @throws NatsException if the database is not supported or cannot be reached
     */
    public OutboxDatabase(DataSource dataSource, PlatformTransactionManager transactionManager) {
        this(dataSource, transactionManager, TableNames.DEFAULT);
    }

    /**
     * The same, for tables with other names. Spring Boot has a bean with the names that its properties give.
     *
     * @since 0.5.0
     */
    public OutboxDatabase(DataSource dataSource, PlatformTransactionManager transactionManager, TableNames names) {
        this.dataSource = dataSource instanceof TransactionAwareDataSourceProxy proxy
                ? Objects.requireNonNull(proxy.getTargetDataSource())
                : dataSource;
        this.transactionManager = transactionManager;
        this.joining = new JdbcTemplate(this.dataSource);
        this.tables = new Tables(this.dataSource, names);
    }

    /** Whether the database exists only in memory. */
    public boolean isInMemory() {
        return tables.isInMemory();
    }

    /** Creates the tables unless they exist. */
    public void createTables() {
        tables.create();
    }

    /**
     * Checks that the tables exist.
     *
     * @throws NatsException if one is missing
     */
    public void requireTables() {
        tables.require();
    }

    Tables tables() {
        return tables;
    }

    PlatformTransactionManager transactionManager() {
        return transactionManager;
    }

    /** Statements in the calling thread's transaction. Fails if they would commit regardless of it, or never. */
    Joined inCurrentTransaction() {
        if (!TransactionSynchronizationManager.hasResource(dataSource)
                || Boolean.TRUE.equals(joining.execute((ConnectionCallback<Boolean>) Connection::getAutoCommit))) {
            throw new IllegalTransactionStateException("The current transaction has ended, or does not include the"
                    + " outbox's DataSource; use a JDBC or JPA transaction manager of that DataSource, and"
                    + " REQUIRES_NEW after a commit");
        }
        return new Joined(joining, tables);
    }

    /** Commits what was written on the connection of the calling thread's transaction since that transaction's commit. */
    void commitRemainder() {
        joining.execute((ConnectionCallback<Boolean>) connection -> {
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
            return true;
        });
    }
}
