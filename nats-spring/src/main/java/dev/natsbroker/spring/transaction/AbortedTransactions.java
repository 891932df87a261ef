package dev.natsbroker.spring.transaction;

import java.sql.Connection;
import java.sql.SQLException;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.TransactionExecution;
import org.springframework.util.ClassUtils;

/**
 * Keeps a listener's transaction from seeming to commit after a caught SQL error. PostgreSQL answers that commit with a rollback, which its JDBC
 * driver does not report. Once a listener has caught an error, its transactions use the driver's {@code autosave}, with which an error undoes only
 * its statement. For MySQL and MariaDB, see {@link CaughtDeadlocks}. Owned by one of the listener's threads. Also loads without spring-tx.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class AbortedTransactions {
    private static final Logger log = LoggerFactory.getLogger(AbortedTransactions.class);

    private static final boolean SPRING_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.core.JdbcTemplate", AbortedTransactions.class.getClassLoader());

    private static final ScopedValue<AbortedTransactions> CURRENT = ScopedValue.newInstance();

    private final String listenerId;
    private final History history;
    private final CaughtDeadlocks deadlocks;

    /** Whether the current call's transactions do. */
    private boolean usesAutosave;

    private boolean hasRefusedCommit;
    private @Nullable Thread owner;

    /** What the earlier transactions of a listener have shown, on any of its threads. Thread-safe. */
    public static final class History {
        private final CaughtDeadlocks.History savepoints = new CaughtDeadlocks.History();
        private volatile boolean hasCaughtError;
    }

    /** Creates the checks for one thread of a listener. */
    public AbortedTransactions(String listenerId, History history) {
        this.listenerId = listenerId;
        this.history = history;
        this.deadlocks = new CaughtDeadlocks(listenerId, history.savepoints);
    }

    /**
     * Whether the application has a driver that needs the checks.
     *
     * @throws IllegalStateException if the checks cannot work with that driver
     */
    public static boolean arePossible() {
        return SPRING_JDBC && (PostgresDriver.isPresent() || StartSavepoint.HAS_DRIVER);
    }

    /** Extends a scope, in which it then checks the calling thread's commits, with the managers that are {@linkplain TransactionWatch#connect connected}. */
    public ScopedValue.Carrier addTo(ScopedValue.Carrier scope) {
        owner = Thread.currentThread();
        return scope.where(CURRENT, this);
    }

    /** A subtask of a structured task scope inherits the value, but has its own transactions. */
    private static @Nullable AbortedTransactions ofThisThread() {
        AbortedTransactions checks = CURRENT.isBound() ? CURRENT.get() : null;
        return checks != null && Thread.currentThread().equals(checks.owner) ? checks : null;
    }

    /** Called before each call of the handler, and before its repetition. */
    public void beginCall() {
        usesAutosave = history.hasCaughtError;
        hasRefusedCommit = false;
    }

    /** Whether the call, which has thrown {@code failure}, has caught an error without {@code autosave}. Its repetition has that, so it is the only one. */
    public boolean deservesRepeat(Throwable failure) {
        if (usesAutosave || !(hasRefusedCommit || DatabaseFailures.followsCaughtError(failure))) {
            return false;
        }
        history.hasCaughtError = true;
        log.info(
                "Listener '{}' has caught an SQL error, after which PostgreSQL rolls back the whole transaction. The call is"
                        + " repeated, and from now on the listener sets a savepoint before each statement. To save that cost,"
                        + " avoid the error, as with ON CONFLICT DO NOTHING",
                listenerId);
        return true;
    }

    /** Never throws, because Spring would leave the transaction open. */
    static void afterBegin(TransactionExecution transaction) {
        AbortedTransactions checks = ofThisThread();
        if (checks == null || !SPRING_JDBC || !transaction.isNewTransaction()) {
            return;
        }
        if (checks.usesAutosave) {
            checks.enableAutosave(transaction);
        }
        if (StartSavepoint.HAS_DRIVER && !transaction.isReadOnly()) {
            checks.deadlocks.afterBegin(transaction);
        }
    }

    static void afterEnd(TransactionExecution transaction) {
        AbortedTransactions checks = ofThisThread();
        if (checks != null) {
            checks.deadlocks.afterEnd(transaction);
        }
    }

    private void enableAutosave(TransactionExecution transaction) {
        try {
            Connection connection = TransactionConnections.isSynchronized(transaction)
                    ? TransactionConnections.atBegin(transaction)
                    : null;
            Runnable restore = connection == null ? null : PostgresDriver.enableAutosave(connection);
            if (restore != null) {
                TransactionConnections.beforeCompletion(restore);
            }
        } catch (SQLException | RuntimeException e) {
            log.debug("A transaction of listener '{}' has no autosave, so a caught error fails it", listenerId, e);
        }
    }

    /** Spring rolls back when this throws. A savepoint needs no check, because the database refuses to release it. */
    static void checkBeforeCommit(TransactionExecution transaction) {
        AbortedTransactions checks = ofThisThread();
        if (checks != null && !transaction.isReadOnly() && !transaction.isNested()) {
            checks.check(transaction);
        }
    }

    private void check(TransactionExecution transaction) {
        if (isAborted(transaction)) {
            hasRefusedCommit = true;
            history.hasCaughtError = true;
            throw RolledBackException.afterCaughtError(listenerId);
        }
        deadlocks.checkBeforeCommit(transaction);
    }

    /** Whether PostgreSQL has aborted it. */
    static boolean isAborted(TransactionExecution transaction) {
        try {
            Connection connection =
                    SPRING_JDBC && PostgresDriver.isPresent() ? TransactionConnections.inUse(transaction) : null;
            return connection != null && PostgresDriver.isAborted(connection);
        } catch (SQLException e) {
            return false; // the commit reports a connection that is closed
        }
    }
}
