package dev.natsbroker.spring.outbox.table;

import dev.natsbroker.spring.NatsException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ScriptException;

/**
 * The tables of outbox and inbox in one database. Once they are found their names have the schema, so that a connection which was switched to
 * a tenant's schema still writes to the outbox that is relayed. Asking for a name takes no connection. Thread-safe.
 */
public final class Tables {
    /** Instances that start together can collide once at each statement of the script. */
    private static final int SCRIPT_ATTEMPTS = 7;

    private final DataSource dataSource;
    private final TableLookup names;
    private final Dialect dialect;
    private volatile TableSet current;
    /** A migration may create the tables after this object. Until then, each use of a connection looks for them. */
    private volatile boolean isFound;

    private volatile Scope scope = Scope.WHOLE_TABLE;

    /** Connects to find out which database it is, and where the tables are. */
    public Tables(DataSource dataSource, TableLookup names) {
        this.dataSource = dataSource;
        this.names = names;
        this.dialect = withConnection(Tables::dialectOf);
        this.current = new TableSet(dialect, names.schema(), names.prefix());
        locate();
    }

    /** The tables with the same names in another database. */
    public Tables in(DataSource other) {
        return new Tables(other, names);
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
                        connection -> connection.getMetaData().getURL().contains(":mem:"));
    }

    private void locate() {
        committing(this::locate);
    }

    private TableSet locate(Connection connection) throws SQLException {
        Catalog catalog = new Catalog(connection);
        Optional<TableSet> found = catalog.find(names);
        current = found.orElseGet(() -> catalog.target(new TableLookup(names.schema(), names.prefix(), List.of())));
        isFound = found.isPresent();
        return current;
    }

    /** Creates the tables, and their schema, unless they exist. */
    public void create() {
        for (int attempt = 1; !missingTables().isEmpty(); attempt++) {
            try {
                committing(connection -> {
                    new TableScript(connection, names).run();
                    return locate(connection);
                });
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
    public void require() {
        List<String> missing = missingTables();
        if (!missing.isEmpty()) {
            throw new NatsException(
                    "The outbox needs the tables " + missing
                            + ", which do not exist or may not be read. If they have another schema or prefix, set"
                            + " nats.outbox.schema or nats.outbox.table-prefix. To create them, add classpath:"
                            + dialect.location() + " to spring.flyway.locations, include " + Dialect.RESOURCES
                            + "changelog.xml in your Liquibase changelog, or set nats.outbox.initialize-schema=always",
                    null);
        }
        isFound = true; // also if the catalog does not show them, as with synonyms
    }

    /** Warns of rows in tables with another schema or prefix, and returns those tables. */
    public List<String> warnOfOtherTables() {
        return autoCommit(jdbc -> new OtherTables(jdbc, current).warnOfRows());
    }

    private List<String> missingTables() {
        locate();
        return TableSet.SUFFIXES.stream()
                .map(current::table)
                .filter(table -> !exists(table))
                .toList();
    }

    private boolean exists(String table) {
        try {
            return autoCommit(jdbc -> jdbc.queryForList("SELECT id FROM " + table + " WHERE 1 = 0")
                    .isEmpty());
        } catch (BadSqlGrammarException | UncategorizedSQLException e) { // H2 has no category for a missing schema
            return false;
        }
    }

    public Dialect dialect() {
        return dialect;
    }

    public String outbox() {
        return current.outbox();
    }

    public String lease() {
        return current.lease();
    }

    public String inbox() {
        return current.inbox();
    }

    /** Where the outbox's rows are, as far as a running relay has found out. */
    public Scope scope() {
        return scope;
    }

    public void narrowTo(Scope known) {
        scope = known;
    }

    /** A query for about the number of the inbox's rows, which does not read them. */
    public String estimateInboxRows() {
        return dialect.estimateRows(current, TableSet.INBOX);
    }

    /** Runs statements that commit one by one: each sees all that is committed, and a process that is paused holds no lock. */
    public <T> T autoCommit(Function<JdbcTemplate, T> statements) {
        return committing(connection -> {
            if (!isFound) {
                locate(connection);
            }
            return statements.apply(new JdbcTemplate(new SingleConnectionDataSource(connection, true)));
        });
    }

    private <T> T committing(ConnectionCallback<T> action) {
        return withConnection(connection -> {
            boolean before = connection.getAutoCommit();
            connection.setAutoCommit(true);
            try {
                return action.doInConnection(connection);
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
    public boolean insertIfAbsent(JdbcTemplate jdbc, String insert, @Nullable Object... values) {
        try {
            return jdbc.update(insert + dialect.unlessDuplicate(), values) == 1;
        } catch (DuplicateKeyException e) {
            return false;
        }
    }
}
