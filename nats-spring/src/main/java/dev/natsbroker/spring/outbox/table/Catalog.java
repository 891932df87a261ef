package dev.natsbroker.spring.outbox.table;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Looks for schemas and tables on one connection. It provokes no errors, which would abort the transaction of a migration. Owned by the
 * connection's thread.
 */
final class Catalog {
    private final JdbcTemplate jdbc;
    private final Dialect dialect;
    private final boolean storesUpperCase;
    private final boolean storesLowerCase;

    Catalog(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        this.jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
        this.dialect = Dialect.of(database.getDatabaseProductName());
        this.storesUpperCase = database.storesUpperCaseIdentifiers();
        this.storesLowerCase = database.storesLowerCaseIdentifiers();
    }

    /** The first place that the names allow and that has an outbox. */
    Optional<TableSet> find(TableLookup names) {
        String given = names.schema();
        Stream<String> schemas = given != null
                ? spellings(given)
                : Stream.concat(
                        Stream.ofNullable(defaultSchema(names)),
                        names.fallbackSchemas().stream().flatMap(this::spellings));
        return schemas.map(schema -> new TableSet(dialect, schema, names.prefix()))
                .filter(this::hasOutbox)
                .findFirst();
    }

    /** Where the tables are, or else where they are to be created. */
    TableSet target(TableLookup names) {
        return find(names).orElseGet(() -> {
            String wanted = names.schema() != null
                    ? names.schema()
                    : names.fallbackSchemas().stream().findFirst().orElse(null);
            String schema = wanted == null
                    ? null
                    : spellings(wanted).filter(this::hasSchema).findFirst().orElse(unquoted(wanted));
            return new TableSet(dialect, schema, names.prefix());
        });
    }

    boolean hasSchema(String schema) {
        return !jdbc.queryForList(dialect.findSchema(), schema).isEmpty();
    }

    /** In upper case, for an H2 that keeps the case of names. */
    private boolean hasOutbox(TableSet tables) {
        return !jdbc.queryForList(
                        "SELECT 1 FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?",
                        tables.schema(),
                        unquoted(tables.prefix() + TableSet.OUTBOX))
                .isEmpty();
    }

    /** The schema in which this connection would find the outbox by its bare name. */
    private @Nullable String defaultSchema(TableLookup names) {
        List<@Nullable String> found =
                jdbc.queryForList(dialect.defaultSchemaOf(names.prefix() + TableSet.OUTBOX), String.class);
        return found.stream().filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** Flyway quotes the name of a schema, and Hibernate does not. */
    private Stream<String> spellings(String schema) {
        return Stream.of(schema, unquoted(schema)).distinct();
    }

    /** What the database makes of a name without quotes. */
    private String unquoted(String name) {
        if (storesUpperCase) {
            return name.toUpperCase(Locale.ROOT);
        }
        return storesLowerCase ? name.toLowerCase(Locale.ROOT) : name;
    }
}
