package dev.natsbroker.spring.debezium.decoding;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.converters.custom.CustomConverterServiceProvider;
import io.debezium.relational.Column;
import io.debezium.relational.CustomConverterRegistry;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.TableSchema;
import io.debezium.relational.TableSchemaBuilder;
import io.debezium.relational.ValueConverter;
import io.debezium.relational.mapping.ColumnMappers;
import io.debezium.spi.topic.TopicNamingStrategy;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/** Builds the schema of a table from the connector's properties as Debezium does, but with the types that the log names. Not thread-safe. */
final class RowSchemas extends TableSchemaBuilder {
    private final PostgresConnectorConfig config;
    private final Values values;
    private final CustomConverterRegistry custom;
    private final ColumnMappers mappers;
    private final TopicNamingStrategy<?> topics;

    private RowSchemas(PostgresConnectorConfig config, Values values, CustomConverterRegistry custom) {
        super(
                values,
                values.defaults(),
                config.schemaNameAdjuster(),
                custom,
                config.getSourceInfoStructMaker().schema(),
                config.getFieldNamer(),
                false,
                config.getEventConvertingFailureHandlingMode());
        this.config = config;
        this.values = values;
        this.custom = custom;
        mappers = ColumnMappers.create(config);
        topics = config.getTopicNamingStrategy(CommonConnectorConfig.TOPIC_NAMING_STRATEGY);
    }

    /** The connector's own connection and converters are registered with another copy of the configuration, which a storage cannot reach. */
    static RowSchemas of(PostgresConnectorConfig config) {
        config.getServiceRegistry().registerServiceProvider(new CustomConverterServiceProvider());
        try (PostgresConnection connection =
                new PostgresConnection(config.getJdbcConfig(), PostgresConnection.CONNECTION_GENERAL)) {
            return new RowSchemas(
                    config,
                    new Values(config, connection),
                    config.getServiceRegistry().getService(CustomConverterRegistry.class));
        }
    }

    TableSchema schemaOf(TableId id) {
        try {
            Table table = TableStorage.withColumns(
                    TableStorage.original(config, id), column -> values.asLogged(id, Values.withValidScale(column)));
            TableSchema usual = create(topics, table, config.getColumnFilter(), mappers, config.getKeyMapper());
            RowDecoder rows = new RowDecoder(config, table, usual, decodersOf(table, usual.valueSchema()));
            return new TableSchema(
                    id, usual.keySchema(), rows::keyOf, Units.envelopeOf(usual), usual.valueSchema(), rows::rowOf);
        } finally {
            disconnect();
        }
    }

    private List<ColumnDecoder> decodersOf(Table table, Schema row) {
        List<Column> columns =
                table.filterColumns(column -> row.field(config.getFieldNamer().fieldNameFor(column)) != null);
        Field[] fields = fieldsForColumns(row, columns);
        ValueConverter[] converters = convertersForColumns(row, table.id(), columns, mappers);
        return IntStream.range(0, columns.size())
                .filter(i -> converters[i] != null)
                .mapToObj(i -> new ColumnDecoder(columns.get(i), fields[i], converters[i]))
                .toList();
    }

    @Override
    protected @Nullable ValueConverter createValueConverterFor(TableId id, Column column, @Nullable Field field) {
        if (field == null) {
            return null;
        }
        ValueConverter own = custom.getValueConverter(id, column).orElse(null);
        return own == null ? values.converter(column, field) : values.parsingFor(own, column);
    }

    /** The connection is seldom needed, and opens again by itself. */
    void disconnect() {
        values.disconnect();
    }
}
