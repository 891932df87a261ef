package dev.natsbroker.spring.transaction;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** What is called of PostgreSQL's JDBC driver, which the application may lack. No call takes a round trip. Thread-safe. */
final class PostgresDriver {
    /** Null without the driver. */
    private static final @Nullable Calls CALLS;

    /** What the application's driver lacks. */
    private static final @Nullable ReflectiveOperationException MISSING;

    static {
        Calls calls = null;
        ReflectiveOperationException missing = null;
        try {
            calls = ClassUtils.isPresent("org.postgresql.Driver", PostgresDriver.class.getClassLoader())
                    ? lookUp()
                    : null;
        } catch (ReflectiveOperationException e) {
            missing = e;
        }
        CALLS = calls;
        MISSING = missing;
    }

    private record Calls(
            Class<?> type, Method state, Object failed, Method getAutosave, Method setAutosave, Object always) {}

    private PostgresDriver() {}

    /** With constants, by which a native image finds the members. */
    private static Calls lookUp() throws ReflectiveOperationException {
        Class<?> connection = Class.forName("org.postgresql.core.BaseConnection");
        Class<?> autosave = Class.forName("org.postgresql.jdbc.AutoSave");
        Class<?> state = Class.forName("org.postgresql.core.TransactionState");
        return new Calls(
                connection,
                connection.getMethod("getTransactionState"),
                state.getField("FAILED").get(null),
                connection.getMethod("getAutosave"),
                connection.getMethod("setAutosave", autosave),
                autosave.getField("ALWAYS").get(null));
    }

    /** @throws IllegalStateException if the driver is present, but lacks what is called */
    static boolean isPresent() {
        if (MISSING != null) {
            throw new IllegalStateException(
                    "JetStream listeners cannot tell whether PostgreSQL has aborted a transaction, because its JDBC driver"
                            + " lacks " + MISSING.getMessage() + ". Use the version of org.postgresql:postgresql that"
                            + " Spring Boot manages",
                    MISSING);
        }
        return CALLS != null;
    }

    /** Whether an error has aborted the transaction; false for a connection of another driver. */
    static boolean isAborted(Connection connection) throws SQLException {
        return CALLS != null
                && connection.isWrapperFor(CALLS.type)
                && CALLS.failed.equals(ReflectionUtils.invokeMethod(CALLS.state, connection.unwrap(CALLS.type)));
    }

    /** Has the driver set a savepoint before each statement. Returns what restores its setting; null for a connection of another driver. */
    static @Nullable Runnable enableAutosave(Connection connection) throws SQLException {
        Calls calls = CALLS;
        if (calls == null || !connection.isWrapperFor(calls.type)) {
            return null;
        }
        Object target = connection.unwrap(calls.type);
        Object before = ReflectionUtils.invokeMethod(calls.getAutosave, target);
        ReflectionUtils.invokeMethod(calls.setAutosave, target, calls.always);
        return () -> ReflectionUtils.invokeMethod(calls.setAutosave, target, before);
    }
}
