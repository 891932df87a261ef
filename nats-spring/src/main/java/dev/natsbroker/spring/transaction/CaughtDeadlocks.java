package dev.natsbroker.spring.transaction;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.IdentityHashMap;
import java.util.Map;
import org.springframework.transaction.TransactionExecution;

/** Refuses the commit of a transaction that MySQL or MariaDB has rolled back, as its {@link StartSavepoint} shows. Owned by one of a listener's threads. */
final class CaughtDeadlocks {
    private final String listenerId;
    private final History history;

    /** Several with {@code REQUIRES_NEW}. */
    private final Map<Object, Check> open = new IdentityHashMap<>();

    /** What has become of a listener's savepoints, on any of its threads. Thread-safe. */
    static final class History {
        private volatile boolean hasKept;
        private volatile boolean hasLost;

        boolean mayCommitEarly() {
            return hasLost || !hasKept;
        }
    }

    private interface Check {
        void run() throws SQLException;
    }

    CaughtDeadlocks(String listenerId, History history) {
        this.listenerId = listenerId;
        this.history = history;
    }

    /** A failure is kept for the commit, because Spring would leave the transaction open. */
    void afterBegin(TransactionExecution transaction) {
        try {
            Connection connection = TransactionConnections.atBegin(transaction);
            StartSavepoint savepoint =
                    connection == null ? null : StartSavepoint.set(connection, history.mayCommitEarly());
            if (savepoint != null) {
                open.put(transaction, () -> release(savepoint));
            }
        } catch (SQLException | RuntimeException e) {
            open.put(transaction, () -> {
                if (TransactionConnections.inUse(transaction) != null) {
                    throw e;
                }
            });
        }
    }

    void checkBeforeCommit(TransactionExecution transaction) {
        Check check = open.get(transaction);
        try {
            if (check != null) {
                check.run();
            }
        } catch (SQLException e) {
            throw RolledBackException.withoutSavepoint(listenerId, e);
        }
    }

    private void release(StartSavepoint savepoint) throws SQLException {
        if (savepoint.release()) {
            history.hasKept = true;
            return;
        }
        history.hasLost = true;
        if (savepoint.mayHaveRolledBack()) {
            throw RolledBackException.afterCaughtDeadlock(listenerId);
        }
    }

    void afterEnd(TransactionExecution transaction) {
        open.remove(transaction);
    }
}
