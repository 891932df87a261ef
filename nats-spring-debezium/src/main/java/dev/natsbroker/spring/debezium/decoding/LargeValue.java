package dev.natsbroker.spring.debezium.decoding;

import dev.natsbroker.spring.NatsException;
import io.debezium.connector.postgresql.PostgresType;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.relational.Column;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** A value that an update has left out. It is read from the table as the text that the log would have had, and so is decoded like any other. */
final class LargeValue {
    private static final String UNDEFINED_COLUMN = "42703";

    /** The SQL states for a schema, table or column that is gone, and for a key that its column no longer accepts. */
    private static final Pattern MIGRATED = Pattern.compile("3F000|42P01|42703|42883|22...");

    private static final String COLUMNS =
            "SELECT attname FROM pg_attribute WHERE attrelid = to_regclass(?) AND attnum > 0 AND NOT attisdropped";

    private final PostgresConnection connection;
    private final RowDecoder rows;
    private final ColumnDecoder decoder;
    private final @Nullable Object[] logged;
    private final String column;
    private final String table;

    LargeValue(PostgresConnection connection, RowDecoder rows, ColumnDecoder decoder, @Nullable Object[] logged) {
        this.connection = connection;
        this.rows = rows;
        this.decoder = decoder;
        this.logged = logged;
        column = decoder.column().name();
        table = quoted(rows.table().id().schema()) + "."
                + quoted(rows.table().id().table());
    }

    /** Returns whether the row can be used. */
    boolean readInto(Struct row) {
        try {
            return rows.identity().isEmpty() ? unknown("the table no longer has the row's key") : read(row);
        } catch (SQLException e) {
            throw new NatsException(
                    "The large value [" + column + "] of " + rows.table().id() + " cannot be read: " + e.getMessage());
        }
    }

    private boolean read(Struct row) throws SQLException {
        try (PreparedStatement query = connection.connection().prepareStatement(select())) {
            bindKey(query);
            try (ResultSet found = query.executeQuery()) {
                return found.next() ? put(row, found) : putPlaceholder(row);
            }
        } catch (SQLException e) {
            if (!MIGRATED.matcher(String.valueOf(e.getSQLState())).matches()) {
                throw e;
            }
            return UNDEFINED_COLUMN.equals(e.getSQLState()) && isDropped()
                    ? putPlaceholder(row)
                    : unknown(String.valueOf(e.getMessage()));
        }
    }

    /** A cast to text would differ from the log for some types. */
    private String select() {
        String key = rows.identity().stream()
                .map(each -> quoted(each.name()) + " = ?")
                .collect(Collectors.joining(" AND "));
        return "SELECT pg_typeof(%1$s)::oid, CASE WHEN num_nulls(%1$s) = 0 THEN concat(%1$s) END FROM %2$s WHERE %3$s LIMIT 2"
                .formatted(quoted(column), table, key);
    }

    /** As text without a type, which PostgreSQL reads as that of the column. */
    private void bindKey(PreparedStatement query) throws SQLException {
        int index = 1;
        for (Column each : rows.identity()) {
            Object value = logged[each.position() - 1];
            String text = value instanceof byte[] bytes
                    ? "\\x" + HexFormat.of().formatHex(bytes)
                    : Objects.toString(value, null);
            query.setObject(index++, text, Types.OTHER);
        }
    }

    private boolean put(Struct row, ResultSet found) throws SQLException {
        PostgresType type =
                connection.getTypeRegistry().get((int) found.getLong(1)).getRootType();
        if (type.getOid() != decoder.column().nativeType()) {
            return unknown("its type has been changed to " + type.getName());
        }
        String text = found.getString(2);
        return found.next() ? unknown("several rows have its key") : rows.put(row, decoder, text);
    }

    /** For a row whose delete follows, or a column that is gone. A type that has no placeholder stays null. */
    private boolean putPlaceholder(Struct row) {
        try {
            decoder.put(row, decoder.valueIn(logged));
            return true;
        } catch (RuntimeException e) {
            return decoder.field().schema().isOptional() || unknown("it is gone from the table");
        }
    }

    /** If the table has a new column, that may be this one under another name. */
    private boolean isDropped() throws SQLException {
        List<String> present = new ArrayList<>();
        try (PreparedStatement query = connection.connection().prepareStatement(COLUMNS)) {
            query.setString(1, table);
            try (ResultSet found = query.executeQuery()) {
                while (found.next()) {
                    present.add(found.getString(1));
                }
            }
        }
        return !present.contains(column) && rows.table().retrieveColumnNames().containsAll(present);
    }

    private boolean unknown(String cause) {
        rows.report(column, "an update has left out its large value, and " + cause);
        return false;
    }

    private static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
