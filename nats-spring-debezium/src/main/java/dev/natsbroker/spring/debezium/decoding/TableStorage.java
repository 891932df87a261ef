package dev.natsbroker.spring.debezium.decoding;

import io.debezium.connector.postgresql.PgOid;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.relational.Column;
import io.debezium.relational.ConcurrentMapTableMappingStorage;
import io.debezium.relational.RelationalDatabaseConnectorConfig;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.TableImpl;
import java.util.AbstractSequentialList;
import java.util.List;
import java.util.ListIterator;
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
        return super.put(id, new DecodedAsText(withColumns(table, TableStorage::asText)));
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

    /**
     * The log's decoder takes a column by its index, and parses by its OID. Snapshots and post-processors iterate or ask by name, and need the real
     * OID to read a value from a query. Debezium gives all of them the same table, so only the index leads to the OID of text.
     */
    private static final class DecodedAsText extends TableImpl {
        private final List<Column> columns;

        DecodedAsText(Table table) {
            super(table.edit());
            List<Column> real = super.columns();
            List<Column> texts = real.stream()
                    .map(column -> column.edit().nativeType(PgOid.TEXT).create())
                    .toList();
            columns = new AbstractSequentialList<>() {
                @Override
                public Column get(int index) {
                    return texts.get(index);
                }

                @Override
                public ListIterator<Column> listIterator(int index) {
                    return real.listIterator(index);
                }

                @Override
                public int size() {
                    return real.size();
                }
            };
        }

        @Override
        public List<Column> columns() {
            return columns;
        }
    }
}
