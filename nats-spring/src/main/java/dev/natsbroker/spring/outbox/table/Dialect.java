package dev.natsbroker.spring.outbox.table;

import dev.natsbroker.spring.NatsException;
import java.util.List;
import java.util.Locale;

/** The SQL that differs between databases. All times are the database's, so the clocks of the instances need not agree. */
public enum Dialect {
    POSTGRESQL,
    MYSQL,
    H2;

    public static final String RESOURCES = "dev/natsbroker/spring/outbox/";

    public static Dialect of(String product) {
        return switch (product) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            case "H2" -> H2;
            default ->
                throw new NatsException(
                        "The outbox cannot use the database " + product + ": it needs PostgreSQL, MySQL, MariaDB or H2",
                        null);
        };
    }

    /** The folder on the class path that has the schema. */
    public String location() {
        return RESOURCES + name().toLowerCase(Locale.ROOT);
    }

    public String script() {
        return location() + "/R__nats_outbox.sql";
    }

    public String now() {
        return switch (this) {
            case POSTGRESQL -> "statement_timestamp()";
            case MYSQL -> "UTC_TIMESTAMP(3)";
            case H2 -> "CURRENT_TIMESTAMP";
        };
    }

    /** The time after as many milliseconds as one parameter says. */
    public String nowPlusMillis() {
        return switch (this) {
            case POSTGRESQL -> now() + " + ? * INTERVAL '1 millisecond'";
            case MYSQL -> "TIMESTAMPADD(MICROSECOND, ? * 1000, " + now() + ")";
            case H2 -> "DATEADD(MILLISECOND, CAST(? AS BIGINT), " + now() + ")";
        };
    }

    public String millisSince(String time) {
        return switch (this) {
            case POSTGRESQL -> "CAST(EXTRACT(EPOCH FROM " + now() + " - " + time + ") * 1000 AS BIGINT)";
            case MYSQL -> "TIMESTAMPDIFF(MICROSECOND, " + time + ", " + now() + ") DIV 1000";
            case H2 -> "DATEDIFF(MILLISECOND, " + time + ", " + now() + ")";
        };
    }

    /** The condition that the id is one of these literals or parameter markers. */
    public static String whereIdIn(List<String> ids) {
        return " WHERE id IN (" + String.join(",", ids) + ")";
    }

    /**
     * Deletes rows by their ids. For a list, MariaDB may scan the table despite any hint, and then waits for the rows of open transactions
     * and locks the gaps between them; the join makes it look up each id.
     */
    public String deleteByIds(String table, List<String> ids) {
        return this == MYSQL
                ? "DELETE t FROM (SELECT " + String.join(" AS id UNION ALL SELECT ", ids) + " AS id) ids STRAIGHT_JOIN "
                        + table + " t FORCE INDEX (PRIMARY) ON t.id = ids.id"
                : "DELETE FROM " + table + whereIdIn(ids);
    }

    /**
     * An outer join with the first rows that meet a condition, as {@code r}; with each row come the earlier ones of its key. PostgreSQL reads them
     * in the order of the ids, for its {@link LowWaterMark}. MySQL skips keys in their index, and would copy a derived table with payloads to disk.
     */
    public String joinFirstRows(String table, String condition, int limit) {
        String rows = " FROM " + table + " WHERE " + condition;
        return this == MYSQL
                ? " LEFT JOIN (SELECT id" + rows + " ORDER BY key_hash, id LIMIT " + limit
                        + ") chosen ON TRUE LEFT JOIN " + table + " r FORCE INDEX (PRIMARY) ON r.id = chosen.id"
                : " LEFT JOIN (SELECT *" + rows + " ORDER BY id LIMIT " + limit + ") r ON TRUE";
    }

    /** The end of an insert that may meet a duplicate. Only in PostgreSQL does the error abort the transaction. */
    String unlessDuplicate() {
        return this == POSTGRESQL ? " ON CONFLICT DO NOTHING" : "";
    }

    /** A query for about the number of rows, which does not read them. */
    String estimateRows(TableSet tables, String suffix) {
        String schema = tables.schema();
        return switch (this) {
            case POSTGRESQL ->
                "SELECT CAST(reltuples AS BIGINT) FROM pg_class WHERE oid = " + literal(tables.table(suffix))
                        + "::regclass";
            case MYSQL ->
                "SELECT table_rows FROM information_schema.tables WHERE table_schema = "
                        + (schema == null ? "DATABASE()" : literal(schema)) + " AND table_name = "
                        + literal(tables.prefix() + suffix);
            case H2 -> "SELECT COUNT(*) FROM " + tables.table(suffix);
        };
    }

    /** A query for the schema in which the connection looks for a table that is named without one. */
    String defaultSchemaOf(String table) {
        return switch (this) {
            case POSTGRESQL ->
                "SELECT nspname FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid WHERE c.oid = to_regclass("
                        + literal(table) + ")";
            case MYSQL -> "SELECT DATABASE()";
            case H2 -> "SELECT CURRENT_SCHEMA";
        };
    }

    /** A query that has a row if the schema in its parameter exists. */
    String findSchema() {
        return this == POSTGRESQL
                ? "SELECT 1 FROM pg_namespace WHERE nspname = ?"
                : "SELECT 1 FROM INFORMATION_SCHEMA.SCHEMATA WHERE SCHEMA_NAME = ?";
    }

    public String quote(String name) {
        String quote = this == MYSQL ? "`" : "\"";
        return quote + name.replace(quote, quote + quote) + quote;
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
