package dev.natsbroker.spring.debezium.resync;

import io.debezium.bean.StandardBeanNames;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.SnapshotRecord;
import io.debezium.connector.common.CdcSourceTaskContext;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresOffsetContext;
import io.debezium.connector.postgresql.PostgresSchema;
import io.debezium.connector.postgresql.PostgresValueConverter;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.converters.custom.CustomConverterServiceProvider;
import io.debezium.embedded.Transformations;
import io.debezium.processors.PostProcessorRegistry;
import io.debezium.processors.PostProcessorRegistryServiceProvider;
import io.debezium.relational.Column;
import io.debezium.relational.CustomConverterRegistry;
import io.debezium.relational.Key;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.TableSchema;
import io.debezium.spi.topic.TopicNamingStrategy;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Makes the records for the rows of one table as the engine would: with its column filters, converters, masks, post processors and transforms. It has its
 * own instances of them, since the engine's describe the table as it was at their place in the log. Used by one thread.
 */
final class RowRecords implements AutoCloseable {
    private final PostgresConnectorConfig connector;
    private final Definitions definitions;
    private final Table table;
    private final TableSchema schema;
    private final String topic;
    private final PostgresOffsetContext origin;
    private final PostProcessorRegistry processors;
    private final Transformations transforms;
    private final Clock clock;

    RowRecords(
            Configuration properties,
            PostgresConnectorConfig connector,
            PostgresConnection database,
            TableId id,
            Clock clock)
            throws SQLException {
        this.definitions = startServices(properties, connector, database);
        this.connector = connector;
        this.table = definitions.load(database, id);
        this.schema = definitions.schemaFor(id);
        this.topic = topicsOf(connector).dataChangeTopic(id);
        this.origin = new PostgresOffsetContext.Loader(connector).load(Map.of("ts_usec", 0L));
        this.processors = connector.getServiceRegistry().getService(PostProcessorRegistry.class);
        this.transforms = new Transformations(properties);
        this.clock = clock;
        origin.markSnapshotRecord(SnapshotRecord.INCREMENTAL);
    }

    private static Definitions startServices(
            Configuration properties, PostgresConnectorConfig connector, PostgresConnection database) {
        connector.getServiceRegistry().registerServiceProvider(new CustomConverterServiceProvider());
        connector.getServiceRegistry().registerServiceProvider(new PostProcessorRegistryServiceProvider());
        PostgresValueConverter values =
                PostgresValueConverter.of(connector, database.getDatabaseCharset(), database.getTypeRegistry());
        Definitions definitions =
                new Definitions(new CdcSourceTaskContext<>(properties, connector, Map.of()), database, values);
        Map.of(
                        StandardBeanNames.CONFIGURATION,
                        properties,
                        StandardBeanNames.CONNECTOR_CONFIG,
                        connector,
                        StandardBeanNames.DATABASE_SCHEMA,
                        definitions,
                        StandardBeanNames.JDBC_CONNECTION,
                        database,
                        StandardBeanNames.VALUE_CONVERTER,
                        values)
                .forEach(connector.getBeanRegistry()::add);
        return definitions;
    }

    @SuppressWarnings("unchecked") // Debezium returns the raw type
    private static TopicNamingStrategy<TableId> topicsOf(PostgresConnectorConfig connector) {
        return connector.getTopicNamingStrategy(CommonConnectorConfig.TOPIC_NAMING_STRATEGY);
    }

    Table table() {
        return table;
    }

    TableSchema schema() {
        return schema;
    }

    /** Those that a record needs. The user may not be allowed to read the others. */
    List<Column> columns() {
        List<Column> key = new Key.Builder(table)
                .customKeyMapper(connector.getKeyMapper())
                .build()
                .keyColumns();
        return table.filterColumns(column -> key.contains(column)
                || connector
                        .getColumnFilter()
                        .matches(null, table.id().schema(), table.id().table(), column.name()));
    }

    SourceRecord read(Object[] row) {
        return finish(
                schema.keyFromColumnData(row),
                schema.getEnvelopeSchema().read(schema.valueFromColumnData(row), source(), clock.instant()));
    }

    SourceRecord truncation() {
        return finish(null, schema.getEnvelopeSchema().truncate(source(), clock.instant()));
    }

    private Struct source() {
        origin.event(table.id(), clock.instant());
        return origin.getSourceInfo();
    }

    private SourceRecord finish(@Nullable Struct key, Struct envelope) {
        processors.getProcessors().forEach(processor -> processor.apply(key, envelope));
        return new SourceRecord(
                Map.of(), Map.of(), topic, key == null ? null : key.schema(), key, envelope.schema(), envelope);
    }

    /** Empty if a transform drops it. */
    Optional<SourceRecord> transform(SourceRecord record) {
        return Optional.ofNullable(transforms.transform(record));
    }

    @Override
    public void close() throws IOException {
        try (transforms;
                definitions) {
            connector.getServiceRegistry().close();
        }
    }

    private static final class Definitions extends PostgresSchema {
        Definitions(
                CdcSourceTaskContext<PostgresConnectorConfig> task,
                PostgresConnection database,
                PostgresValueConverter values) {
            super(
                    task,
                    database.getDefaultValueConverter(),
                    topicsOf(task.getConfig()),
                    values,
                    task.getConfig().getServiceRegistry().getService(CustomConverterRegistry.class));
        }

        Table load(PostgresConnection database, TableId id) throws SQLException {
            refresh(database, id, false);
            Table found = tableFor(id);
            if (found == null) {
                throw new SQLException("it does not exist");
            }
            return found;
        }
    }
}
