package dev.natsbroker.spring.debezium.decoding;

import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.relational.Column;
import io.debezium.relational.ConcurrentMapTableMappingStorage;
import io.debezium.relational.RelationalDatabaseConnectorConfig;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Keeps a connector's tables, and shows it each column as one of text, so that it parses nothing. Thread-safe. Debezium creates it by its name. */
public final class TableStorage extends ConcurrentMapTableMappingStorage<Table> {
    private final Map<TableId, Table> originals = new ConcurrentHashMap<>();

    /** Creates an empty one. */
    public TableStorage() {}

    /** The table as the connector with this configuration has read it. */
    static Table original(PostgresConnectorConfig config, TableId id) {
        TableStorage storage = config.getBeanRegistry().lookupByName(TableStorage.class.getName(), TableStorage.class);
        return Objects.requireNonNull(storage.originals.get(id));
    }

    @Override
    public void configure(RelationalDatabaseConnectorConfig config, boolean ignoresCase, Type type) {
        super.configure(config, ignoresCase, type);
        config.getBeanRegistry().add(TableStorage.class.getName(), this);
    }

    @Override
    public @Nullable Table put(TableId id, Table table) {
        originals.put(id, table);
        return super.put(id, withColumns(table, TableStorage::asText));
    }

    private static Column asText(Column column) {
        return column.edit()
                .type("pg_catalog.text", column.typeExpression())
                .unsetDefaultValueExpression()
                .create();
    }

    static Table withColumns(Table table, UnaryOperator<Column> change) {
        return table.edit()
                .setColumns(table.columns().stream().map(change).toList())
                .setPrimaryKeyNames(table.primaryKeyColumnNames())
                .create();
    }
}
