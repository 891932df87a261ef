package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.datasource.init.ScriptException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The database that has the tables of outbox and inbox: PostgreSQL, MySQL, MariaDB or H2. Thread-safe.
 *
 * @since 0.4.0
 */
public final class OutboxDatabase {
    private static final List<String> TABLES = List.of("nats_outbox", "nats_outbox_lease", "nats_inbox");

    /** Instances that start together can collide once at each statement of the script. */
    private static final int SCRIPT_ATTEMPTS = 6;

    private final DataSource dataSource;
    private final PlatformTransactionManager transactionManager;
    private final JdbcTemplate joining;
    private final Dialect dialect;

    /**
     * Connects to find out which database it is.
     *
     * @param transactionManager manages the transactions of {@code dataSource}, through JDBC or JPA
     * @throws NatsException if the database is not supported or cannot be reached
     */
    public OutboxDatabase(DataSource dataSource, PlatformTransactionManager transactionManager) {
        this.dataSource = dataSource instanceof TransactionAwareDataSourceProxy proxy
                ? Objects.requireNonNull(proxy.getTargetDataSource())
                : dataSource;
        this.transactionManager = transactionManager;
        this.joining = new JdbcTemplate(this.dataSource);
        this.dialect = withConnection(this.dataSource, OutboxDatabase::dialectOf);
    }

    private static Dialect dialectOf(Connection connection) throws SQLException {
        if (connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED) {
            throw new NatsException(
                    "The DataSource has the isolation level READ UNCOMMITTED, so the outbox would publish messages that"
                            + " are rolled back; use READ COMMITTED or a higher level",
                    null);
        }
        return Dialect.of(connection.getMetaData().getDatabaseProductName());
    }

    /** Whether the database exists only in memory. */
    public boolean isInMemory() {
        return dialect == Dialect.H2
                && withConnection(
                        dataSource,
                        connection -> connection.getMetaData().getURL().contains(":mem:"));
    }

    /** Creates the tables unless they exist. */
    public void createTables() {
        ResourceDatabasePopulator script = new ResourceDatabasePopulator(
                new ClassPathResource(dialect.script(), OutboxDatabase.class.getClassLoader()));
        for (int attempt = 1; !missingTables().isEmpty(); attempt++) {
            try {
                script.execute(dataSource);
                return;
            } catch (ScriptException e) {
                if (attempt == SCRIPT_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /**
     * Checks that the tables exist.
     *
     * @throws NatsException if one is missing
     */
    public void requireTables() {
        List<String> missing = missingTables();
        if (!missing.isEmpty()) {
            throw new NatsException(
                    "The outbox needs the tables " + missing + ", which do not exist or may not be read. Add classpath:"
                            + dialect.location() + " to spring.flyway.locations, include " + Dialect.RESOURCES
                            + "changelog.xml in your Liquibase changelog, or set nats.outbox.initialize-schema=always",
                    null);
        }
    }

    private List<String> missingTables() {
        return TABLES.stream().filter(table -> !exists(table)).toList();
    }

    private boolean exists(String table) {
        try {
            return autoCommit(jdbc -> jdbc.queryForList("SELECT id FROM " + table + " WHERE 1 = 0")
                    .isEmpty());
        } catch (BadSqlGrammarException e) {
            return false;
        }
    }

    Dialect dialect() {
        return dialect;
    }

    PlatformTransactionManager transactionManager() {
        return transactionManager;
    }

    /** Statements in the calling thread's transaction. Fails if they would commit regardless of it, or never. */
    JdbcTemplate inCurrentTransaction() {
        if (!TransactionSynchronizationManager.hasResource(dataSource)
                || Boolean.TRUE.equals(joining.execute((ConnectionCallback<Boolean>) Connection::getAutoCommit))) {
            throw new IllegalTransactionStateException("The current transaction has ended, or does not include the"
                    + " outbox's DataSource; use a JDBC or JPA transaction manager of that DataSource, and"
                    + " REQUIRES_NEW after a commit");
        }
        return joining;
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

    /** Runs statements that commit one by one: each sees all that is committed, and a process that is paused holds no lock. */
    <T> T autoCommit(Function<JdbcTemplate, T> statements) {
        return withConnection(dataSource, connection -> {
            boolean before = connection.getAutoCommit();
            connection.setAutoCommit(true);
            try {
                return statements.apply(new JdbcTemplate(new SingleConnectionDataSource(connection, true)));
            } finally {
                if (!before) {
                    connection.setAutoCommit(false);
                }
            }
        });
    }

    private static <T> T withConnection(DataSource dataSource, ConnectionCallback<T> action) {
        try (Connection connection = dataSource.getConnection()) {
            return action.doInConnection(connection);
        } catch (SQLException e) {
            throw new NatsException("The outbox cannot use its database: " + e.getMessage(), e);
        }
    }

    /** Runs an insert; returns false if its primary key is taken. Other errors are thrown. */
    boolean insertIfAbsent(JdbcTemplate jdbc, String insert, @Nullable Object... values) {
        try {
            return jdbc.update(insert + dialect.unlessDuplicate(), values) == 1;
        } catch (DuplicateKeyException e) {
            return false;
        }
    }
}
