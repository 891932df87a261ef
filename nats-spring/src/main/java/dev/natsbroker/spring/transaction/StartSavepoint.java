package dev.natsbroker.spring.transaction;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * A savepoint at the start of a transaction of MySQL or MariaDB. These roll back the loser of a deadlock and silently begin a new transaction, which
 * lacks the savepoint. So does the one after an early commit, as by {@code TRUNCATE}; only the session's count of rollbacks tells the two apart.
 * Owned by the transaction's thread.
 */
final class StartSavepoint {
    static final boolean HAS_DRIVER = Stream.of("org.mariadb.jdbc.Driver", "com.mysql.cj.jdbc.Driver")
            .anyMatch(driver -> ClassUtils.isPresent(driver, StartSavepoint.class.getClassLoader()));

    private static final String SAVEPOINT = "SAVEPOINT nats_listener";
    private static final int DOES_NOT_EXIST = 1305;

    private final Connection connection;

    /** At most the session's rollbacks before this transaction. */
    private final long rollbacksBefore;

    private StartSavepoint(Connection connection, long rollbacksBefore) {
        this.connection = connection;
        this.rollbacksBefore = rollbacksBefore;
    }

    /**
     * Returns null for another database.
     *
     * @param countsRollbacks costs several times as much as the savepoint; without it, any earlier rollback of the session counts as this transaction's
     */
    static @Nullable StartSavepoint set(Connection connection, boolean countsRollbacks) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        if (!"MySQL".equals(product) && !"MariaDB".equals(product)) {
            return null;
        }
        long rollbacks = countsRollbacks ? rollbacksOf(connection) : 0;
        execute(connection, SAVEPOINT);
        return new StartSavepoint(connection, rollbacks);
    }

    /** Returns false if the savepoint is gone. */
    boolean release() throws SQLException {
        try {
            execute(connection, "RELEASE " + SAVEPOINT); // some drivers' releaseSavepoint does nothing
            return true;
        } catch (SQLException e) {
            if (e.getErrorCode() != DOES_NOT_EXIST) {
                throw e;
            }
            return false;
        }
    }

    /** The rollback of a single statement counts too. */
    boolean mayHaveRolledBack() throws SQLException {
        return rollbacksOf(connection) != rollbacksBefore;
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static long rollbacksOf(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet status = statement.executeQuery("SHOW SESSION STATUS LIKE 'Handler_rollback'")) {
            if (!status.next()) {
                throw new SQLException("The database has no session status Handler_rollback");
            }
            return status.getLong(2);
        }
    }
}
