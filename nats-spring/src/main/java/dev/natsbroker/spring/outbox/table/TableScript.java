package dev.natsbroker.spring.outbox.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.regex.Matcher;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.EncodedResource;
import org.springframework.jdbc.datasource.init.ScriptUtils;

/**
 * The script that creates the tables, with the names that they have or get in one database. The files have the default names instead of
 * placeholders, which Flyway would refuse unless an application defined them. Owned by the connection's thread.
 */
public final class TableScript {
    /** The folder on the class path that has a folder with a script for each database. */
    public static final String RESOURCES = Dialect.RESOURCES;

    // changelog.xml has the same two expressions.
    private static final String PREFIX = "\\bnats_";
    private static final String BEFORE_TABLE = "(TABLE IF NOT EXISTS| ON) ";

    private final Connection connection;
    private final TableSet tables;
    /** Empty if the schema exists: the statement needs a privilege even then. */
    private final String createSchema;

    /** Looks for the tables and their schema. */
    public TableScript(Connection connection, TableLookup names) throws SQLException {
        Catalog catalog = new Catalog(connection);
        this.connection = connection;
        this.tables = catalog.target(names);
        String schema = tables.schema();
        this.createSchema = schema == null || catalog.hasSchema(schema)
                ? ""
                : "CREATE SCHEMA IF NOT EXISTS " + tables.dialect().quote(schema) + ";\n";
    }

    /** Creates what is missing. */
    public void run() {
        String script = read(tables.dialect())
                .replaceAll(PREFIX, tables.prefix())
                .replaceAll(BEFORE_TABLE, "$1 " + Matcher.quoteReplacement(tables.qualifier()));
        ScriptUtils.executeSqlScript(
                connection, new EncodedResource(new ByteArrayResource((createSchema + script).getBytes(UTF_8)), UTF_8));
    }

    /** The parameters with which {@code changelog.xml} does the same. */
    public Map<String, String> changelogParameters() {
        String prefix = "nats.outbox.table-prefix";
        String qualifier = "nats.outbox.qualifier";
        String replacement = Matcher.quoteReplacement(tables.qualifier());
        return createSchema.isEmpty()
                ? Map.of(prefix, tables.prefix(), qualifier, replacement)
                : Map.of(prefix, tables.prefix(), qualifier, replacement, "nats.outbox.create-schema", createSchema);
    }

    /** A number that changes with the names, and with a release that changes the scripts. */
    public static int checksum(TableLookup names) {
        StringBuilder all = new StringBuilder(names.schema() + "." + names.prefix());
        for (Dialect dialect : Dialect.values()) {
            all.append(read(dialect));
        }
        return all.toString().hashCode();
    }

    private static String read(Dialect dialect) {
        try {
            return new ClassPathResource(dialect.script(), TableScript.class.getClassLoader())
                    .getContentAsString(UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
