package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.datasource.init.ScriptException;

/** The tables of outbox and inbox in one database. Thread-safe. */
final class Tables {
    private static final List<String> TABLES = List.of("nats_outbox", "nats_outbox_lease", "nats_inbox");

    /** Instances that start together can collide once at each statement of the script. */
    private static final int SCRIPT_ATTEMPTS = 6;

    private final DataSource dataSource;
    private final Dialect dialect;

    /** Connects to find out which database it is. */
    Tables(DataSource dataSource) {
        this.dataSource = dataSource;
        this.dialect = withConnection(Tables::dialectOf);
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
    boolean isInMemory() {
        return dialect == Dialect.H2
                && withConnection(
                        connection -> connection.getMetaData().getURL().contains(":mem:"));
    }

    /** Creates the tables unless they exist. */
    void create() {
        ResourceDatabasePopulator script =
                new ResourceDatabasePopulator(new ClassPathResource(dialect.script(), Tables.class.getClassLoader()));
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
    void require() {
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

    String outbox() {
        return "nats_outbox";
    }

    String lease() {
        return "nats_outbox_lease";
    }

    String inbox() {
        return "nats_inbox";
    }

    /** Runs statements that commit one by one: each sees all that is committed, and a process that is paused holds no lock. */
    <T> T autoCommit(Function<JdbcTemplate, T> statements) {
        return withConnection(connection -> {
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

    private <T> T withConnection(ConnectionCallback<T> action) {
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
