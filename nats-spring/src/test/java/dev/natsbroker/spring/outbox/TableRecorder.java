package dev.natsbroker.spring.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.outbox.table.Dialect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Blob;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.LocalDateTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.springframework.core.io.ClassPathResource;

/**
 * Has the code on the class path write the tables for {@link ReleasedTablesContract}, on each database, and dumps them with their schema as SQL. The
 * argument is the folder for the files. PostgreSQL and MariaDB must be installed.
 */
final class TableRecorder extends OutboxFixture {
    private static final BrokerFixture source = BrokerFixture.inVirtualTime();

    private final String url;

    private TableRecorder(String url) {
        this.url = url;
    }

    @Override
    String url() {
        return url;
    }

    public static void main(String[] arguments) throws Exception {
        Path folder = Files.createDirectories(Path.of(arguments[0]));
        nats.open();
        source.open();
        try {
            new TableRecorder("jdbc:h2:mem:recorded;DB_CLOSE_DELAY=-1").record(folder);
            for (DatabaseServer server : List.of(DatabaseServer.postgresql(), DatabaseServer.mariadb())) {
                try {
                    server.beforeAll(null);
                    new TableRecorder(server.url()).record(folder);
                } finally {
                    server.afterAll(null);
                }
            }
        } finally {
            source.afterAll(null);
            nats.afterAll(null);
        }
    }

    static String fileName(Dialect dialect) {
        return dialect.name().toLowerCase(Locale.ROOT) + ".sql";
    }

    private void record(Path folder) throws Exception {
        createOutbox();
        try {
            new RecordedOutbox(this).write();
            new RecordedInbox(source, outbox).deliver();
            Files.writeString(folder.resolve(fileName(database.tables().dialect())), dump());
        } finally {
            closeOutbox();
        }
    }

    private String dump() throws Exception {
        Dialect dialect = database.tables().dialect();
        StringBuilder script = new StringBuilder("-- Written by TableRecorder. Never adapt it to a later release.\n\n")
                .append(new ClassPathResource(dialect.script()).getContentAsString(UTF_8));
        for (String table : List.of("nats_outbox", "nats_outbox_lease", "nats_inbox")) {
            script.append('\n');
            operator.query("SELECT * FROM " + table + " ORDER BY id", (row, number) -> insert(table, row))
                    .forEach(script::append);
        }
        if (dialect != Dialect.MYSQL) {
            script.append("\nALTER TABLE nats_outbox ALTER COLUMN id RESTART WITH ")
                    .append(operator.queryForObject("SELECT MAX(id) + 1 FROM nats_outbox", Long.class))
                    .append(";\n");
        }
        return script.toString();
    }

    private String insert(String table, ResultSet row) throws SQLException {
        StringJoiner columns = new StringJoiner(", ", " (", ")");
        StringJoiner values = new StringJoiner(", ", " VALUES (", ");\n");
        for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
            columns.add(row.getMetaData().getColumnName(column).toLowerCase(Locale.ROOT));
            values.add(literal(row, column));
        }
        boolean hasIdentity = table.equals("nats_outbox") && database.tables().dialect() != Dialect.MYSQL;
        return "INSERT INTO " + table + columns + (hasIdentity ? " OVERRIDING SYSTEM VALUE" : "") + values;
    }

    private String literal(ResultSet row, int column) throws SQLException {
        Object value = row.getObject(column);
        if (value == null) {
            return "NULL";
        }
        if (value instanceof Number) {
            return value.toString();
        }
        if (value instanceof byte[] || value instanceof Blob) {
            String hex = HexFormat.of().formatHex(row.getBytes(column));
            return database.tables().dialect() == Dialect.POSTGRESQL
                    ? "decode('" + hex + "', 'hex')"
                    : "X'" + hex + "'";
        }
        if (value instanceof Timestamp && database.tables().dialect() == Dialect.MYSQL) {
            // As a string, MariaDB's driver drops the leading zeros of the fraction.
            return "'" + row.getObject(column, LocalDateTime.class) + "'";
        }
        String text = row.getString(column);
        if (text.contains("\\")) {
            throw new IllegalStateException("The databases read a backslash differently: " + text);
        }
        return "'" + text.replace("'", "''") + "'";
    }
}
