package dev.natsbroker.spring.debezium.catalog;

import java.math.BigInteger;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a server which log it has. Thread-safe.
 *
 * <p>Design note: a managed PostgreSQL may refuse the functions for that. The replication protocol has the same answers for every user who may read a slot,
 * so a saved position is valid either way. It is the second choice, because it takes one of the server's few {@code max_wal_senders}.
 */
public final class SystemIdentifier {
    private static final Logger log = LoggerFactory.getLogger(SystemIdentifier.class);

    /** A standby has no current log file, and a primary's last checkpoint may be from before its promotion. */
    private static final String FUNCTIONS = """
            SELECT (pg_control_system()).system_identifier,
                   CASE WHEN pg_is_in_recovery() THEN (pg_control_checkpoint()).timeline_id
                        ELSE ('x' || left(pg_walfile_name(log.lsn), 8))::bit(32)::int END,
                   log.lsn,
                   current_database()
            FROM (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END) log (lsn)
            """;

    /**
     * The texts are saved with a position, so their form stays.
     *
     * @param end the LSN at which the log ends
     */
    public record Identity(String database, String timeline, long end) {}

    private final Connections connections;
    private volatile boolean areFunctionsRefused;

    public SystemIdentifier(Connections connections) {
        this.connections = connections;
    }

    public Identity identify(Connection connection) throws SQLException {
        if (!areFunctionsRefused) {
            try {
                return ask(connection, FUNCTIONS);
            } catch (SQLException e) {
                areFunctionsRefused = Connections.isRefusal(e);
                log.debug(
                        "PostgreSQL at {} is asked for its identity by the replication protocol",
                        connections.address(),
                        e);
            }
        }
        try (Connection replication = connections.openForReplication()) {
            return ask(replication, "IDENTIFY_SYSTEM");
        }
    }

    private static Identity ask(Connection connection, String question) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(question)) {
            row.next();
            long system = new BigInteger(row.getString(1)).longValue(); // only the function's has a sign
            String[] lsn = row.getString(3).split("/", -1);
            return new Identity(
                    "database '" + row.getString(4) + "' in PostgreSQL system " + system,
                    "%08X".formatted(row.getLong(2)),
                    (Long.parseLong(lsn[0], 16) << 32) | Long.parseLong(lsn[1], 16));
        }
    }
}
