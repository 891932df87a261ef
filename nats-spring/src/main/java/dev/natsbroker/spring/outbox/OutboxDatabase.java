package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.outbox.table.Joined;
import dev.natsbroker.spring.outbox.table.Tables;
import java.sql.Connection;
import java.util.Objects;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apiguardian.api.API;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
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
    private final TableNames names;
    private final Tables tables;
    private final Databases databases;
    private final Transactions transactions;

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
        this.names = names;
        this.tables = new Tables(this.dataSource, names.lookup());
        this.databases = new Databases(this.dataSource, tables);
        this.transactions = new Transactions(this.dataSource);
        transactions.follow(transactionManager);
    }

    /**
     * Names the other databases to which the DataSource routes. Call it before the tables are created or required.
     *
     * @since 0.5.0
     */
    public void setTenants(OutboxTenants tenants) {
        databases.name(tenants);
    }

    /**
     * Has the outbox follow the transactions of another manager, if they are of its DataSource. Otherwise what is published after their
     * commit is written by another thread.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void follow(PlatformTransactionManager manager) {
        transactions.follow(manager);
    }

    /** Whether the database exists only in memory. */
    public boolean isInMemory() {
        return tables.isInMemory();
    }

    /** Creates the tables unless they exist, also for each tenant, now or when it appears. */
    public void createTables() {
        tables.create();
        databases.createMissingTables();
        databases.refresh();
    }

    /**
     * Checks that the tables exist. A tenant without them does not keep the others from working: its own publishes fail.
     *
     * @throws NatsException if one is missing
     */
    public void requireTables() {
        tables.require();
        tables.warnOfOtherTables();
        databases.refresh();
    }

    String location() {
        return onConnection(connection -> connection.getMetaData().getURL() + " " + connection.getCatalog() + " "
                + connection.getSchema() + " " + names);
    }

    Tables tables() {
        return tables;
    }

    PlatformTransactionManager transactionManager() {
        return transactionManager;
    }

    boolean isRouted() {
        DataSource target = dataSource;
        while (target instanceof DelegatingDataSource wrapper) {
            target = wrapper.getTargetDataSource();
        }
        return target instanceof AbstractRoutingDataSource;
    }

    Databases databases() {
        return databases;
    }

    Phase phase() {
        return transactions.phase();
    }

    /** The calling thread's transaction. Fails if statements would commit regardless of it, or never, or where no relay reads them. */
    Joined inCurrentTransaction() {
        if (phase() != Phase.OPEN || onConnection(Connection::getAutoCommit)) {
            throw new IllegalTransactionStateException("The current transaction has ended, or does not include the"
                    + " outbox's DataSource. Publish in a transaction of a JDBC or JPA manager of that DataSource, and not"
                    + " within another manager's; with several, name the outbox's in a bean of type OutboxDatabase");
        }
        return new Joined(joining, currentTables());
    }

    /** The tables for the connection of the calling thread's transaction. */
    Tables currentTables() {
        return onConnection(databases::require);
    }

    /** For a row that is not part of a transaction, any database will do; the tenant's own keeps the order of its key. */
    Tables currentOrDefaultTables() {
        try {
            return TransactionSynchronizationManager.hasResource(dataSource) ? currentTables() : tables;
        } catch (RuntimeException e) {
            return tables;
        }
    }

    /** Runs statements on the connection that a completed transaction still holds, and commits all that was written since its end. */
    void commitAfterCompletion(Consumer<JdbcTemplate> statements) {
        onConnection(connection -> {
            if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
                connection.setReadOnly(false);
            }
            statements.accept(new JdbcTemplate(new SingleConnectionDataSource(connection, true)));
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
            return true;
        });
    }

    private <T> T onConnection(ConnectionCallback<T> action) {
        return Objects.requireNonNull(joining.execute(action));
    }
}
