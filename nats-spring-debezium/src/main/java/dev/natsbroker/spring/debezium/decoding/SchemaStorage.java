package dev.natsbroker.spring.debezium.decoding;

import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.relational.ConcurrentMapTableMappingStorage;
import io.debezium.relational.RelationalDatabaseConnectorConfig;
import io.debezium.relational.TableId;
import io.debezium.relational.TableSchema;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Keeps the schemas of a connector's tables, each replaced by one with a {@link RowDecoder}. Thread-safe. Debezium creates it by its name. */
public final class SchemaStorage extends ConcurrentMapTableMappingStorage<TableSchema> {
    private final Lock lock = new ReentrantLock();
    private @Nullable RowSchemas schemas;

    /** Creates an empty one. */
    public SchemaStorage() {}

    @Override
    public void configure(RelationalDatabaseConnectorConfig config, boolean ignoresCase, Type type) {
        super.configure(config, ignoresCase, type);
        schemas = RowSchemas.of((PostgresConnectorConfig) config);
    }

    @Override
    public @Nullable TableSchema put(TableId id, TableSchema replaced) {
        lock.lock();
        try {
            return super.put(id, Objects.requireNonNull(schemas).schemaOf(id));
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        Objects.requireNonNull(schemas).disconnect();
    }
}
