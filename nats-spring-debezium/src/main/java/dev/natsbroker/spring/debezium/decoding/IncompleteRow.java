package dev.natsbroker.spring.debezium.decoding;

import io.debezium.connector.postgresql.connection.PostgresConnection;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * A row that lacks large values, or has made-up values for the NULLs in columns that are NOT NULL today. That suits the old row of a delete, of which the log has
 * only the key. Only a post-processor can tell that it is a new row, and must then complete it. Used by the connector's thread.
 */
public final class IncompleteRow extends Struct {
    private final RowDecoder decoder;
    private final @Nullable Object[] logged;

    IncompleteRow(Schema schema, RowDecoder decoder, @Nullable Object[] logged) {
        super(schema);
        this.decoder = decoder;
        this.logged = logged;
    }

    /** Whether completing it reads the table. */
    public boolean lacksLargeValues() {
        return decoder.columns().stream().anyMatch(column -> ColumnDecoder.isLeftOut(column.valueIn(logged)));
    }

    /**
     * Returns the whole row, or null if its values can no longer be known. Fails if the table cannot be read at present.
     */
    public @Nullable Struct completed(PostgresConnection connection) {
        Struct row = new Struct(schema());
        for (ColumnDecoder column : decoder.columns()) {
            if (!complete(row, column, connection)) {
                return null;
            }
        }
        return row;
    }

    private boolean complete(Struct row, ColumnDecoder column, PostgresConnection connection) {
        if (ColumnDecoder.isLeftOut(column.valueIn(logged))) {
            return new LargeValue(connection, decoder, column, logged).readInto(row);
        }
        if (!column.isUnexpectedNull(logged)) {
            row.put(column.field(), getWithoutDefault(column.field().name()));
        } else if (!column.field().schema().isOptional()) {
            decoder.report(column.column().name(), "it was NULL, which the schema of its converter does not allow");
            return false;
        }
        return true;
    }
}
