package dev.natsbroker.spring.outbox;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Records the statements at the driver, and counts how often those of a batch return each row of the outbox. Thread-safe. */
final class RowReads extends DelegatingDataSource {
    private final Map<Long, Integer> byId = new ConcurrentHashMap<>();
    private final AtomicInteger connections = new AtomicInteger();

    private final Queue<String> statements = new ConcurrentLinkedQueue<>();

    RowReads(DataSource target) {
        super(target);
    }

    Map<Long, Integer> byId() {
        return Map.copyOf(byId);
    }

    /** Those that have been executed. */
    List<String> statements() {
        return List.copyOf(statements);
    }

    /** Grows with each statement. */
    int connections() {
        return connections.get();
    }

    @Override
    public Connection getConnection() throws SQLException {
        connections.incrementAndGet();
        return watch(Connection.class, super.getConnection(), "");
    }

    private <T> T watch(Class<T> type, Object target, String prepared) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Object result;
                    try {
                        result = method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    String sql = arguments != null && arguments[0] instanceof String text ? text : prepared;
                    if (method.getName().startsWith("execute")) {
                        statements.add(sql);
                    }
                    if (target instanceof ResultSet rows && method.getName().equals("next") && result.equals(true)) {
                        count(rows);
                    }
                    return result instanceof Statement || result instanceof ResultSet
                            ? watch(method.getReturnType(), result, sql)
                            : result;
                }));
    }

    private void count(ResultSet row) throws SQLException {
        if (row.getMetaData().getColumnCount() > 1
                && row.getMetaData().getColumnName(2).equalsIgnoreCase("key_hash")) {
            byId.merge(row.getLong(1), 1, Integer::sum);
        }
    }
}
