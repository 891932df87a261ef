package dev.natsbroker.spring.debezium.decoding;

import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.relational.ConcurrentMapTableMappingStorage;
import io.debezium.relational.RelationalDatabaseConnectorConfig;
import io.debezium.relational.TableId;
import io.debezium.relational.TableSchema;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Keeps the schemas of a connector's tables, each replaced by one with a {@link RowDecoder}. Thread-safe. Debezium creates it by its name. */
public final class SchemaStorage extends ConcurrentMapTableMappingStorage<TableSchema> {
    private final Object lock = new Object();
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
        synchronized (lock) {
            return super.put(id, Objects.requireNonNull(schemas).schemaOf(id));
        }
    }

    @Override
    public void close() {
        Objects.requireNonNull(schemas).disconnect();
    }
}
