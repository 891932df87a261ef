package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.debezium.decoding.IncompleteRow;
import io.debezium.bean.StandardBeanNames;
import io.debezium.bean.spi.BeanRegistry;
import io.debezium.bean.spi.BeanRegistryAware;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.processors.spi.PostProcessor;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.data.Struct;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Reads from the table the large values that PostgreSQL leaves out of an update that does not change them. Used by the connector's thread. Public for the
 * engine, which creates it by its name.
 *
 * <p>Design note: Debezium's own "reselect" treats a failed query like a deleted row, can read before the change is visible, and does not quote a key's columns.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class LargeValues implements PostProcessor, BeanRegistryAware {
    /** The log has only the low 32 bits of a transaction's id, so this takes the nearest id that ends in them. */
    private static final String IS_VISIBLE = """
            SELECT txid_visible_in_snapshot(txid_snapshot_xmax(now) + (? - txid_snapshot_xmax(now))::bit(32)::int, now) OR pg_sleep(0.01) IS NULL
            FROM txid_current_snapshot() now
            """;

    private @Nullable BeanRegistry beans;
    private long visibleTransaction;

    /** Creates one that waits for the connector's beans. */
    public LargeValues() {}

    @Override
    public void configure(Map<String, ?> properties) {}

    @Override
    public void injectBeanRegistry(BeanRegistry registry) {
        beans = registry;
    }

    @Override
    public void apply(@Nullable Object key, @Nullable Struct change) {
        if (change == null || !(change.get("after") instanceof IncompleteRow row)) {
            return;
        }
        try {
            if (row.lacksLargeValues()) {
                awaitVisible(change.getStruct("source").getInt64("txId"));
            }
        } catch (SQLException e) {
            throw new NatsException("The large values of an update cannot be read: " + e.getMessage());
        }
        change.put("after", row.completed(jdbc()));
    }

    /** A commit is in the log before others can see it, and long before if it waits for a standby. */
    private void awaitVisible(long transaction) throws SQLException {
        while (visibleTransaction != transaction) {
            if (Thread.currentThread().isInterrupted()) {
                throw new NatsException("The engine is closing");
            }
            try (PreparedStatement query = jdbc().connection().prepareStatement(IS_VISIBLE)) {
                query.setLong(1, transaction);
                try (ResultSet answer = query.executeQuery()) {
                    visibleTransaction = answer.next() && answer.getBoolean(1) ? transaction : 0;
                }
            }
        }
    }

    private PostgresConnection jdbc() {
        return Objects.requireNonNull(beans).lookupByName(StandardBeanNames.JDBC_CONNECTION, PostgresConnection.class);
    }

    @Override
    public void close() {}
}
