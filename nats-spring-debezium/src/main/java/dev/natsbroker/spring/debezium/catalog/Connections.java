package dev.natsbroker.spring.debezium.catalog;

import dev.natsbroker.spring.NatsException;
import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.jdbc.JdbcConfiguration;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;

/** Connects to the database of a source, with the connector's login. Thread-safe; each call opens a connection. */
public final class Connections {
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Set<String> REFUSALS = Set.of("42501", "42883", "0A000");

    /** What is done with a connection. */
    public interface Work<T> {
        T with(Connection connection) throws SQLException;
    }

    /** The connector brings it. {@code DriverManager} may have been loaded before an application's nested jars were. */
    private final Driver driver =
            (Driver) BeanUtils.instantiateClass(ClassUtils.resolveClassName("org.postgresql.Driver", null));

    private final JdbcConfiguration jdbc;

    public Connections(Configuration connector) {
        this.jdbc = new PostgresConnectorConfig(connector).getJdbcConfig();
    }

    public String address() {
        return jdbc.getHostname() + ":" + jdbc.getInteger(JdbcConfiguration.PORT.name(), 5432);
    }

    /** @param timeout for each answer */
    public <T> T call(Duration timeout, Work<T> work) {
        try (Connection connection = open(timeout)) {
            return work.with(connection);
        } catch (SQLException e) {
            throw new NatsException("PostgreSQL at " + address() + " cannot be queried: " + e.getMessage(), e);
        }
    }

    /** Whether a function is forbidden, missing or not supported. */
    public static boolean isRefusal(@Nullable Throwable failure) {
        return failure instanceof SQLException e && REFUSALS.contains(String.valueOf(e.getSQLState()));
    }

    Connection open(Duration timeout) throws SQLException {
        return openWith(Map.of(), timeout);
    }

    Connection openForReplication() throws SQLException {
        return openWith(
                Map.of("replication", "database", "assumeMinServerVersion", "9.4", "preferQueryMode", "simple"),
                TIMEOUT);
    }

    private Connection openWith(Map<String, String> options, Duration timeout) throws SQLException {
        Properties login = jdbc.asProperties();
        login.putAll(options);
        login.setProperty("PGDBNAME", jdbc.getDatabase());
        login.putIfAbsent("loginTimeout", String.valueOf(TIMEOUT.toSeconds()));
        login.putIfAbsent("socketTimeout", String.valueOf(timeout.toSeconds()));
        return Objects.requireNonNull(driver.connect("jdbc:postgresql://" + address() + "/", login));
    }
}
