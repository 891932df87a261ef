package dev.natsbroker.spring.debezium.decoding;

import dev.natsbroker.spring.OneLineLogger;
import io.debezium.config.CommonConnectorConfig.EventConvertingFailureHandlingMode;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.relational.Column;
import io.debezium.relational.Key;
import io.debezium.relational.Table;
import io.debezium.relational.TableSchema;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Decodes the rows of one version of a table, from the texts of the log or the values of a query. Thread-safe. */
final class RowDecoder {
    private static final Logger log = OneLineLogger.of(RowDecoder.class);

    /** The SQL states of connection, login, resources, shutdown and permission, which say nothing about a value. */
    private static final Pattern TRANSIENT = Pattern.compile("(08|28|53|57)...|42501");

    private final Table table;
    private final TableSchema schema;
    private final List<ColumnDecoder> columns;
    private final List<Column> key;
    private final boolean isKeyInRow;
    private final boolean isCompletedLater;
    private final boolean isStrict;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    @SuppressWarnings("deprecation") // No other method tells the post-processors.
    RowDecoder(PostgresConnectorConfig config, Table table, TableSchema schema, List<ColumnDecoder> columns) {
        this.table = table;
        this.schema = schema;
        this.columns = columns;
        key = new Key.Builder(table)
                .customKeyMapper(config.getKeyMapper())
                .build()
                .keyColumns();
        isKeyInRow = columns.stream().map(ColumnDecoder::column).toList().containsAll(key);
        isCompletedLater = !config.getConfig().getString("post.processors", "").isBlank();
        isStrict = config.getEventConvertingFailureHandlingMode() == EventConvertingFailureHandlingMode.FAIL;
    }

    Table table() {
        return table;
    }

    List<ColumnDecoder> columns() {
        return columns;
    }

    /** The columns by which a row is found in the table. */
    List<Column> identity() {
        return table.primaryKeyColumnNames().isEmpty() ? key : table.primaryKeyColumns();
    }

    /** Null if the table has none. One that cannot be decoded is empty, since Debezium needs one for an update of the key. */
    @Nullable
    Struct keyOf(@Nullable Object[] values) {
        Struct decoded = decodeKey(values);
        return decoded != null || schema.keySchema() == null ? decoded : new Struct(schema.keySchema());
    }

    private @Nullable Struct decodeKey(@Nullable Object[] values) {
        try {
            return hasKey(values) ? schema.keyFromColumnData(values) : null;
        } catch (RuntimeException e) {
            failed(key.stream().map(Column::name).collect(Collectors.joining(", ")), e);
            return null;
        }
    }

    /** Debezium would make up a value, and so name another row. */
    private boolean hasKey(@Nullable Object[] values) {
        for (Column column : key) {
            Object value = values[column.position() - 1];
            if (value == null ? !column.isOptional() : ColumnDecoder.isLeftOut(value)) {
                report(column.name(), "it is part of the key, but the change has no value for it");
                return false;
            }
        }
        return true;
    }

    /** Null if the row or its key cannot be decoded. Without any values, each column has what a delete gives those that the log leaves out. */
    @Nullable
    Struct rowOf(@Nullable Object[] values) {
        if (values.length == 0) {
            Struct blank = new Struct(schema.valueSchema());
            columns.forEach(column -> put(blank, column, null));
            return blank;
        }
        boolean failsWithKey = key.isEmpty() || (isKeyInRow && isStrict);
        if (failsWithKey ? !hasKey(values) : decodeKey(values) == null) {
            return null;
        }
        Struct row = isComplete(values)
                ? new Struct(schema.valueSchema())
                : new IncompleteRow(schema.valueSchema(), this, values);
        for (ColumnDecoder column : columns) {
            Object value = column.valueIn(values);
            boolean isReadLater = isCompletedLater && ColumnDecoder.isLeftOut(value);
            if (!isReadLater && !put(row, column, value)) {
                return null;
            }
        }
        return row;
    }

    private boolean isComplete(@Nullable Object[] values) {
        for (ColumnDecoder column : columns) {
            if (ColumnDecoder.isLeftOut(column.valueIn(values)) || column.isUnexpectedNull(values)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the row can still be used. */
    boolean put(Struct row, ColumnDecoder column, @Nullable Object value) {
        try {
            column.put(row, value);
            return true;
        } catch (RuntimeException e) {
            failed(column.column().name(), e);
            return !isStrict && column.field().schema().isOptional();
        }
    }

    private void failed(String column, RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql
                    && TRANSIENT.matcher(String.valueOf(sql.getSQLState())).matches()) {
                throw failure;
            }
        }
        report(column, failure.toString());
    }

    /** Logs only the first failure of a column. */
    void report(String column, String cause) {
        if (reported.add(column)) {
            log.warn("The column [{}] of {} cannot be decoded: {}", column, table.id(), cause);
        }
    }
}
