package dev.natsbroker.spring.debezium.decoding;

import io.debezium.DebeziumException;
import io.debezium.connector.postgresql.PgOid;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresType;
import io.debezium.connector.postgresql.PostgresValueConverter;
import io.debezium.connector.postgresql.TypeRegistry;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.connector.postgresql.connection.PostgresDefaultValueConverter;
import io.debezium.connector.postgresql.connection.pgoutput.PgOutputReplicationMessage;
import io.debezium.relational.Column;
import io.debezium.relational.TableId;
import io.debezium.relational.ValueConverter;
import io.debezium.relational.ValueConverterProvider;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PgArray;
import org.postgresql.util.PGbytea;
import org.postgresql.util.PGobject;

/** Debezium's converters, which here get each value in one form, be it from the log, a query or an array. They fail rather than give null. */
final class Values implements ValueConverterProvider {
    private static final int SCALE_MAX = 1000;

    private final PostgresConnection connection;
    private final TypeRegistry types;
    private final PostgresValueConverter usual;

    Values(PostgresConnectorConfig config, PostgresConnection connection) {
        this.connection = connection;
        types = new TypeRegistry(connection);
        usual = PostgresValueConverter.of(config, connection.getDatabaseCharset(), types);
    }

    PostgresDefaultValueConverter defaults() {
        return new PostgresDefaultValueConverter(usual, connection.getTimestampUtils(), types);
    }

    /** The number of a column's type is from the log, but its name and its default are today's. */
    Column asLogged(TableId table, Column column) {
        PostgresType logged = types.get(column.nativeType());
        return logged.equals(types.get(table.schema(), column.typeName()).getRootType())
                ? column
                : column.edit()
                        .type(logged.getName())
                        .unsetDefaultValueExpression()
                        .create();
    }

    /** The driver reads a negative scale as one of about 2,000, for which Debezium would append that many zeros. */
    static Column withValidScale(Column column) {
        return column.scale().orElse(0) > SCALE_MAX ? column.edit().scale(0).create() : column;
    }

    /** Optional, since a change can be older than its column's NOT NULL. */
    @Override
    public @Nullable SchemaBuilder schemaBuilder(Column column) {
        PostgresType type = types.get(column.nativeType());
        if (type.equals(PostgresType.UNKNOWN)) {
            return SchemaBuilder.string().optional();
        }
        SchemaBuilder schema = type.isArrayType() ? schemaBuilder(elementOf(column)) : usual.schemaBuilder(column);
        if (schema == null) {
            return null;
        }
        return (type.isArrayType() ? SchemaBuilder.array(schema.build()) : schema).optional();
    }

    private Column elementOf(Column array) {
        PostgresType declared = types.get(array.nativeType()).getElementType();
        PostgresType type = declared.getRootType();
        Column element = array.edit()
                .type(type.getName())
                .nativeType(type.getOid())
                .jdbcType(type.getJdbcId())
                .optional(true)
                .create();
        return declared.isRootType()
                ? element
                : element.edit()
                        .length(declared.getDefaultLength())
                        .scale(declared.getDefaultScale())
                        .create();
    }

    @Override
    public ValueConverter converter(Column column, Field field) {
        PostgresType type = types.get(column.nativeType());
        ValueConverter plain = Objects.requireNonNullElse(usual.converter(column, field), any -> null);
        ValueConverter exact = type.isArrayType()
                ? ofArray(column, field)
                : Times.corrected(field.schema(), parsingFor(plain, column));
        return value -> {
            if (value == null) {
                return type.equals(PostgresType.UNKNOWN) ? null : plain.convert(null);
            }
            Object converted = (ColumnDecoder.isLeftOut(value) ? plain : exact).convert(value);
            if (converted == null) {
                throw new IllegalArgumentException("Debezium cannot convert this value of the type " + type.getName());
            }
            return converted;
        };
    }

    private ValueConverter ofArray(Column column, Field field) {
        Column element = elementOf(column);
        ValueConverter each =
                converter(element, new Field(field.name(), 0, field.schema().valueSchema()));
        char delimiter = switch (element.typeName()) {
            case "box" -> ';';
            case "geometry", "geography" -> ':';
            default -> ',';
        };
        return array -> {
            List<?> elements = array instanceof List<?> list ? list : ArrayText.elementsOf(array.toString(), delimiter);
            return elements.stream().map(each::convert).toList();
        };
    }

    /** Gives the converter the objects that it would get from Debezium's own reading of the log. */
    ValueConverter parsingFor(ValueConverter converter, Column column) {
        PostgresType type = types.get(column.nativeType());
        return value -> {
            if (value instanceof String || (value instanceof PGobject && type.getOid() == PgOid.INTERVAL)) {
                return converter.convert(parse(column, type, value.toString()));
            }
            return converter.convert(value);
        };
    }

    private Object parse(Column column, PostgresType type, String text) {
        if (type.equals(PostgresType.UNKNOWN)) {
            throw new IllegalArgumentException("The type that it had has been dropped");
        }
        try {
            if (type.isArrayType()) {
                return new PgArray(connection.connection().unwrap(BaseConnection.class), type.getOid(), text);
            }
            return switch (type.getOid()) {
                // Debezium knows only one of the two settings of bytea_output.
                case PgOid.BYTEA -> PGbytea.toBytes(text.getBytes(StandardCharsets.US_ASCII));
                case PgOid.INTERVAL -> Times.intervalOf(text);
                default ->
                    PgOutputReplicationMessage.getValue(
                            column.name(), type, column.typeExpression(), text, null, true, types);
            };
        } catch (SQLException e) {
            throw new DebeziumException(e);
        }
    }

    void disconnect() {
        connection.close();
    }
}
