package dev.natsbroker.spring.transaction;

import java.sql.Connection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Finds the JDBC connection of a transaction of the calling thread, also of JPA and Hibernate. Needs spring-jdbc. */
final class TransactionConnections {
    private TransactionConnections() {}

    /** Null if the transaction has no connection, or has not needed its lazy one. */
    static @Nullable Connection inUse(TransactionExecution transaction) {
        ConnectionHolder holder = holderOf(transaction);
        return holder == null || isStillLazy(holder.getConnection()) ? null : holder.getConnection();
    }

    /**
     * The connection of a transaction that has just begun. A lazy one, and that of JPA, may not be chosen yet. They are null where using them now
     * could choose another database than the application would, which may still select a tenant.
     */
    static @Nullable Connection atBegin(TransactionExecution transaction) {
        ConnectionHolder holder = holderOf(transaction);
        if (holder == null
                || (!(holder.getConnectionHandle() instanceof SimpleConnectionHandle)
                        && targetOf(holder) instanceof AbstractRoutingDataSource)) {
            return null;
        }
        Connection connection = holder.getConnection();
        // A lazy proxy may have another target for read-only transactions, which it does not show.
        return !isStillLazy(connection) || (!transaction.isReadOnly() && isPool(targetOf(holder))) ? connection : null;
    }

    /** Whether {@link #beforeCompletion} is possible. */
    static boolean isSynchronized(TransactionExecution transaction) {
        return transaction instanceof DefaultTransactionStatus status && status.isNewSynchronization();
    }

    /** Runs {@code action} however the current transaction ends, and before JPA may release the connection with its commit. */
    static void beforeCompletion(Runnable action) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCompletion() {
                action.run();
            }
        });
    }

    private static @Nullable ConnectionHolder holderOf(TransactionExecution transaction) {
        return transaction instanceof DefaultTransactionStatus status
                        && status.hasTransaction()
                        && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                        && jdbc.hasConnectionHolder()
                ? jdbc.getConnectionHolder()
                : null;
    }

    /** The holder's DataSource, without Spring's proxies. */
    private static @Nullable Object targetOf(ConnectionHolder holder) {
        Object source = TransactionSynchronizationManager.getResourceMap().entrySet().stream()
                .filter(resource -> holder.equals(resource.getValue()))
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(null);
        while (source instanceof DelegatingDataSource proxy) {
            source = proxy.getTargetDataSource();
        }
        return source;
    }

    private static boolean isPool(@Nullable Object source) {
        return source != null && source.getClass().getName().equals("com.zaxxer.hikari.HikariDataSource");
    }

    /** Unwrapping would make it connect, and only its text shows that it has not. */
    private static boolean isStillLazy(Connection connection) {
        return connection instanceof ConnectionProxy && connection.toString().startsWith("Lazy Connection proxy");
    }
}
