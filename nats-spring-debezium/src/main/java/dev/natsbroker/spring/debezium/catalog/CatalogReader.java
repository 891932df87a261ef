package dev.natsbroker.spring.debezium.catalog;

import dev.natsbroker.spring.debezium.catalog.Publication.Entry;
import dev.natsbroker.spring.debezium.catalog.Schema.Server;
import dev.natsbroker.spring.debezium.catalog.Table.Access;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reads the catalog of PostgreSQL 13 or later, in one transaction.
 *
 * <p>Design note: {@code pg_publication_tables}, {@code pg_partition_tree} and the driver's metadata would be shorter, but they lock tables, and so wait for
 * migrations. A version is made of oids and of the {@code xmin} of catalog rows, which also show a change that was undone.
 */
final class CatalogReader {
    private static final String SERVER = """
            SELECT now(), quote_ident(current_user) AS login, pg_is_in_recovery() AS standby,
                   EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = ?) AS slot,
                   pg_stat_get_tuples_deleted('pg_inherits'::regclass) AS removed
            """;

    private static final String USER_TABLES = """
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relkind IN ('r', 'p', 'f') AND relpersistence <> 't' AND nspname NOT IN ('pg_catalog', 'information_schema')
            ORDER BY c.oid
            """;

    private static final String NAMES = "SELECT c.oid, nspname, relname " + USER_TABLES;

    /** The table's own row also changes with a grant or a trigger. That of its type does not, but is renamed with it. */
    private static final String TABLES = """
            SELECT c.oid, nspname, relname, format('%I.%I', nspname, relname) AS sql, relkind, relreplident, relfilenode, relispartition,
                   reltoastrelid <> 0 AS toast, relpersistence = 'p' AS logged,
                   concat_ws(' ', c.oid, (SELECT count(*) FROM pg_attribute WHERE attrelid = c.oid AND attisdropped),
                             reltoastrelid, relreplident, relpersistence, (SELECT t.xmin FROM pg_type t WHERE t.oid = reltype),
                             ARRAY(SELECT i.xmin FROM pg_inherits i WHERE inhrelid = c.oid ORDER BY inhseqno)) AS version,
                   ARRAY(SELECT inhparent::int8 FROM pg_inherits WHERE inhrelid = c.oid) AS parents,
                   quote_ident(nspname) AS schema_sql, has_schema_privilege(n.oid, 'USAGE') AS usable,
                   relrowsecurity AND row_security_active(c.oid) AND (
                       SELECT bool_and(polpermissive) AND bool_or(polqual::text ~ '^.CONST .*:constvalue 1 . 1 ') -- USING (true)
                       FROM pg_policy WHERE polrelid = c.oid AND polcmd IN ('r', '*')
                       AND EXISTS (SELECT FROM unnest(polroles) r WHERE r = 0 OR pg_has_role(r, 'USAGE'))) IS NOT TRUE AS hidden
            """ + USER_TABLES;

    private static final String COLUMNS = """
            WITH RECURSIVE columns AS (
                SELECT attrelid, attname, attnum, attnotnull, attgenerated, attndims::int AS dimensions, xmin::text AS version, atttypid AS type,
                       atthasdef OR atthasmissing AS filled
                FROM pg_attribute WHERE attrelid = ANY (?::oid[]) AND attnum > 0 AND NOT attisdropped
                UNION ALL
                SELECT attrelid, attname, attnum, attnotnull, attgenerated, dimensions + typndims, version, typbasetype, filled
                FROM columns JOIN pg_type t ON t.oid = type AND typtype = 'd')
            SELECT attrelid AS owner, attname, quote_ident(attname) AS sql, attnum, attnotnull, attgenerated <> '' AS generated, dimensions, filled,
                   CASE WHEN t.typtype = 'e' THEN 'anyenum' WHEN element.typtype = 'e' THEN '_anyenum' ELSE t.typname END AS type,
                   concat_ws(' ', attnum, attname, t.oid, version, CASE WHEN 'e' IN (t.typtype, element.typtype) THEN
                       ARRAY(SELECT e.xmin FROM pg_enum e WHERE enumtypid IN (t.oid, element.oid) ORDER BY e.oid) END) AS version,
                   has_column_privilege(attrelid, attnum, 'SELECT') IS NOT FALSE AS readable
            FROM columns JOIN pg_type t ON t.oid = type AND typtype <> 'd' LEFT JOIN pg_type element ON element.oid = t.typelem
            ORDER BY attrelid, attnum
            """;

    /** After the primary key, in the order of the driver's {@code getIndexInfo}. */
    private static final String INDEXES = """
            SELECT indrelid AS owner, quote_ident(relname) AS sql, concat_ws(' ', indexrelid, i.xmin) AS version,
                   names[1:indnkeyatts] AS columns, names, indisprimary, indisreplident, indimmediate,
                   indisvalid AND indpred IS NULL AND required AS total,
                   NOT EXISTS (SELECT FROM pg_attribute a WHERE attrelid = indexrelid AND a.xmin = i.xmin) AS altered
            FROM pg_index i JOIN pg_class c ON c.oid = indexrelid, LATERAL (
                SELECT array_agg(attname::text ORDER BY place) AS names, bool_and(attnotnull OR place > indnkeyatts) AS required
                FROM unnest(indkey) WITH ORDINALITY k (number, place) JOIN pg_attribute ON attrelid = indrelid AND attnum = number) used
            WHERE indisunique AND indexprs IS NULL AND relnamespace NOT IN ('pg_catalog'::regnamespace, 'pg_toast'::regnamespace)
            ORDER BY indisprimary DESC, indisclustered DESC, relname
            """;

    private static final String PUBLICATION = """
            SELECT oid, concat_ws(' ', oid, xmin) AS version, puballtables, pubviaroot, coalesce(obj_description(oid, 'pg_publication'), '') AS comment,
                   array_remove(ARRAY[CASE WHEN pubinsert THEN 'insert' END, CASE WHEN pubupdate THEN 'update' END,
                                      CASE WHEN pubdelete THEN 'delete' END, CASE WHEN pubtruncate THEN 'truncate' END], NULL) AS operations
            FROM pg_publication WHERE pubname = (parse_ident(?))[1]::name
            """;

    private static final String ENTRIES = """
            SELECT prrelid, oid, prqual IS NOT NULL AS filter, ARRAY(SELECT unnest(prattrs)::int) AS columns FROM pg_publication_rel WHERE prpubid = ?::oid
            """;

    private static final String ENTRIES_BEFORE_15 = """
            SELECT prrelid, oid, FALSE AS filter, ARRAY[]::int[] AS columns FROM pg_publication_rel WHERE prpubid = ?::oid
            """;

    private static final String SCHEMA_ENTRIES = """
            SELECT nspname, entry.oid FROM pg_publication_namespace entry JOIN pg_namespace n ON n.oid = pnnspid WHERE pnpubid = ?::oid
            """;

    private interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    private final Connection connection;
    private final Selection selection;

    private CatalogReader(Connection connection, Selection selection) {
        this.connection = connection;
        this.selection = selection;
    }

    static Schema read(Connections connections, Selection selection) {
        return connections.call(Connections.TIMEOUT, connection -> new CatalogReader(connection, selection).schema());
    }

    private Schema schema() throws SQLException {
        execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL jit = off");
        Server server = list(SERVER, this::server, selection.slotName()).get(0);
        Map<Long, List<Column>> columns = byTable(COLUMNS, CatalogReader::column, includedOids());
        Map<Long, List<UniqueIndex>> indexes = byTable(INDEXES, CatalogReader::index);
        List<Table> tables = list(TABLES, row -> table(row, columns, indexes));
        List<Publication> found = selection.usesPublication()
                ? list(PUBLICATION, this::publication, selection.publicationName())
                : List.of();
        execute("COMMIT");
        return new Schema(server, tables, found.isEmpty() ? null : found.get(0));
    }

    private String includedOids() throws SQLException {
        return list(
                        NAMES,
                        row -> Map.entry(
                                row.getString("oid"),
                                selection.includes(row.getString("nspname"), row.getString("relname"))))
                .stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(",", "{", "}"));
    }

    private Server server(ResultSet row) throws SQLException {
        return new Server(
                connection.getMetaData().getDatabaseMajorVersion(),
                row.getTimestamp("now").toInstant(),
                row.getString("login"),
                row.getBoolean("standby"),
                row.getBoolean("slot"),
                row.getLong("removed"));
    }

    private static Table table(ResultSet row, Map<Long, List<Column>> columns, Map<Long, List<UniqueIndex>> indexes)
            throws SQLException {
        long oid = row.getLong("oid");
        return new Table(
                oid,
                row.getString("nspname"),
                row.getString("relname"),
                row.getString("sql"),
                row.getString("relkind").charAt(0),
                row.getString("relreplident").charAt(0),
                row.getString("version"),
                row.getLong("relfilenode"),
                row.getBoolean("toast"),
                row.getBoolean("logged"),
                row.getBoolean("relispartition"),
                array(row, "parents", Long[].class),
                new Access(row.getString("schema_sql"), row.getBoolean("usable"), row.getBoolean("hidden")),
                columns.getOrDefault(oid, List.of()),
                indexes.getOrDefault(oid, List.of()));
    }

    private static Column column(ResultSet row) throws SQLException {
        return new Column(
                row.getString("attname"),
                row.getString("sql"),
                row.getInt("attnum"),
                row.getString("type"),
                row.getString("version"),
                !row.getBoolean("attnotnull"),
                row.getBoolean("filled"),
                row.getBoolean("generated"),
                row.getInt("dimensions") > 1,
                row.getBoolean("readable"));
    }

    private static UniqueIndex index(ResultSet row) throws SQLException {
        return new UniqueIndex(
                row.getString("sql"),
                row.getString("version"),
                array(row, "columns", String[].class),
                array(row, "names", String[].class),
                row.getBoolean("indisprimary"),
                row.getBoolean("indisreplident"),
                !row.getBoolean("indimmediate"),
                row.getBoolean("total"),
                row.getBoolean("altered"));
    }

    private Publication publication(ResultSet row) throws SQLException {
        boolean isBefore15 = connection.getMetaData().getDatabaseMajorVersion() < 15;
        String oid = row.getString("oid");
        return new Publication(
                row.getString("version"),
                row.getBoolean("puballtables"),
                row.getBoolean("pubviaroot"),
                array(row, "operations", String[].class),
                row.getString("comment"),
                map(
                        isBefore15 ? ENTRIES_BEFORE_15 : ENTRIES,
                        each -> Map.entry(each.getLong("prrelid"), entry(each)),
                        oid),
                isBefore15
                        ? Map.of()
                        : map(SCHEMA_ENTRIES, each -> Map.entry(each.getString("nspname"), each.getLong("oid")), oid));
    }

    private static Entry entry(ResultSet row) throws SQLException {
        return new Entry(row.getLong("oid"), row.getBoolean("filter"), array(row, "columns", Integer[].class));
    }

    private static <T> List<T> array(ResultSet row, String column, Class<T[]> type) throws SQLException {
        return List.of(type.cast(row.getArray(column).getArray()));
    }

    private <T> Map<Long, List<T>> byTable(String sql, RowMapper<T> mapper, String... parameters) throws SQLException {
        return list(sql, row -> Map.entry(row.getLong("owner"), mapper.map(row)), parameters).stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    private <K, V> Map<K, V> map(String sql, RowMapper<Map.Entry<K, V>> mapper, String parameter) throws SQLException {
        return list(sql, mapper, parameter).stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private <T> List<T> list(String sql, RowMapper<T> mapper, String... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            List<T> all = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    all.add(mapper.map(rows));
                }
            }
            return all;
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
