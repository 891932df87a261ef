package dev.natsbroker.autoconfigure.transactions;

import com.zaxxer.hikari.HikariDataSource;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Stands for a deferred constraint, which H2 does not have. */
final class FailingCommits extends DelegatingDataSource implements AutoCloseable {

    private final HikariDataSource pool = new HikariDataSource();
    private final Set<Connection> failing = ConcurrentHashMap.newKeySet();

    FailingCommits() {
        pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
        setTargetDataSource(pool);
    }

    /** Does nothing without a transaction. */
    void failCurrentTransaction() {
        new JdbcTemplate(this).execute((ConnectionCallback<Boolean>) connection ->
                !connection.getAutoCommit() && failing.add(connection.unwrap(org.h2.jdbc.JdbcConnection.class)));
    }

    @Override
    public Connection getConnection() throws SQLException {
        Connection target = super.getConnection();
        return (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> call(target, method, arguments));
    }

    private @Nullable Object call(Connection target, Method method, Object @Nullable [] arguments) throws Throwable {
        boolean commits = method.getName().equals("commit");
        if ((commits || (method.getName().equals("rollback") && arguments == null))
                && failing.remove(target.unwrap(org.h2.jdbc.JdbcConnection.class))
                && commits) {
            target.rollback();
            throw new SQLIntegrityConstraintViolationException("The order is bad", "23505");
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
