package dev.natsbroker.spring.transaction;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps a listener's transaction from seeming to commit after a caught SQL error. PostgreSQL answers that commit with a rollback, which its JDBC
 * driver does not report. The driver knows the transaction's state from the last answer, so asking it takes no round trip. Also loads without
 * spring-tx. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class AbortedTransactions {
    /** Null without the driver or spring-jdbc. */
    private static final @Nullable Method STATE = stateMethod();

    private static final ThreadLocal<String> LISTENER = new ThreadLocal<>();

    private AbortedTransactions() {}

    private static @Nullable Method stateMethod() {
        if (!ClassUtils.isPresent(
                "org.springframework.jdbc.core.JdbcTemplate", AbortedTransactions.class.getClassLoader())) {
            return null;
        }
        try {
            // With constants, by which a native image finds the method.
            return Class.forName("org.postgresql.core.BaseConnection").getMethod("getTransactionState");
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    /** Whether the application has the driver. */
    public static boolean arePossible() {
        return STATE != null;
    }

    /** Checks the calling thread's commits from now on, with the managers that are {@linkplain TransactionWatch#connect connected}. */
    public static void beginChecks(String listenerId) {
        LISTENER.set(listenerId);
    }

    /** Leaves the calling thread's commits alone again. */
    public static void endChecks() {
        LISTENER.remove();
    }

    /** Spring rolls back when this throws. A savepoint needs no check, because the database refuses to release it. */
    static void checkBeforeCommit(TransactionExecution transaction) {
        String listenerId = LISTENER.get();
        if (listenerId != null && !transaction.isReadOnly() && !transaction.isNested() && isAborted(transaction)) {
            throw RolledBackException.afterCaughtError(listenerId);
        }
    }

    static boolean isAborted(TransactionExecution transaction) {
        return STATE != null && Jdbc.isAborted(transaction, STATE);
    }

    /** Separate class, so that the outer class loads without spring-jdbc. */
    private static final class Jdbc {
        /** The transactions of JPA and Hibernate are of this type too. */
        static boolean isAborted(TransactionExecution transaction, Method state) {
            return transaction instanceof DefaultTransactionStatus status
                    && status.hasTransaction()
                    && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                    && jdbc.hasConnectionHolder()
                    && isAborted(jdbc.getConnectionHolder().getConnection(), state);
        }

        private static boolean isAborted(Connection connection, Method state) {
            Class<?> driver = state.getDeclaringClass();
            try {
                return !isStillLazy(connection)
                        && connection.isWrapperFor(driver)
                        && ReflectionUtils.invokeMethod(state, connection.unwrap(driver)) instanceof Enum<?> value
                        && value.name().equals("FAILED");
            } catch (SQLException e) {
                return false; // the commit reports a connection that is closed
            }
        }

        /** Unwrapping would make it connect, and only its text shows that it has not. */
        private static boolean isStillLazy(Connection connection) {
            return connection instanceof ConnectionProxy
                    && connection.toString().startsWith("Lazy Connection proxy");
        }
    }
}
