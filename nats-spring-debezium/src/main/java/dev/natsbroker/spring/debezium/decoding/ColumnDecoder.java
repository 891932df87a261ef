package dev.natsbroker.spring.debezium.decoding;

import io.debezium.connector.postgresql.UnchangedToastedReplicationMessageColumn;
import io.debezium.relational.Column;
import io.debezium.relational.ValueConverter;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** Fills the field of a column. The converter includes the application's own, and truncation and masking. */
record ColumnDecoder(Column column, Field field, ValueConverter converter) {
    /** Whether it is the mark for a large value that an update has left out. */
    static boolean isLeftOut(@Nullable Object value) {
        return UnchangedToastedReplicationMessageColumn.isUnchangedToastedValue(value);
    }

    @Nullable
    Object valueIn(@Nullable Object[] values) {
        return values[column.position() - 1];
    }

    /** Whether it is NULL although the column is NOT NULL today. */
    boolean isUnexpectedNull(@Nullable Object[] values) {
        return valueIn(values) == null && !column.isOptional();
    }

    void put(Struct row, @Nullable Object value) {
        row.put(field, converter.convert(value));
    }
}
