package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.debezium.catalog.CapturedTable;
import dev.natsbroker.spring.debezium.catalog.Catalog;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The hashes of a table change with what the log may not show, also if that was undone, and not with routine work. */
@Tag("full")
@Tag("capture")
class CatalogFingerprintsTest extends CatalogFixture {
    @BeforeEach
    void createTables() {
        run("""
                CREATE TYPE state AS ENUM ('open'); ALTER TABLE orders ADD states state[], ADD code INT NOT NULL UNIQUE;
                CREATE TABLE clicks (n INT); CREATE TABLE narrow (id INT PRIMARY KEY);
                CREATE TABLE events (id INT PRIMARY KEY, note TEXT) PARTITION BY LIST (id);
                CREATE TABLE e1 PARTITION OF events DEFAULT PARTITION BY LIST (id); CREATE TABLE e11 PARTITION OF e1 DEFAULT""");
    }

    @Test
    void shouldChangeWithTheDefinition() {
        assertEachChanges("orders", CapturedTable::definition, """
                ALTER TABLE orders RENAME TO o; ALTER TABLE o RENAME TO orders
                ALTER TABLE orders RENAME id TO i; ALTER TABLE orders RENAME i TO id
                ALTER TABLE orders ADD n INT; ALTER TABLE orders DROP n
                ALTER TABLE orders ALTER note TYPE TEXT USING upper(note)
                ALTER TYPE state RENAME VALUE 'open' TO 'new'; ALTER TYPE state RENAME VALUE 'new' TO 'open'
                ALTER TABLE orders DROP CONSTRAINT orders_pkey; ALTER TABLE orders ADD PRIMARY KEY (id)
                ALTER TABLE orders REPLICA IDENTITY USING INDEX orders_code_key; ALTER TABLE orders REPLICA IDENTITY DEFAULT
                ALTER TABLE orders SET UNLOGGED; ALTER TABLE orders SET LOGGED
                CREATE TABLE heir () INHERITS (orders)
                ALTER TABLE orders DROP note
                """);
        assertEachChanges("narrow", CapturedTable::definition, """
                ALTER TABLE narrow SET UNLOGGED; ALTER TABLE narrow SET LOGGED
                DROP TABLE narrow; CREATE TABLE narrow (id INT PRIMARY KEY)
                """);
        assertEachChanges("clicks", CapturedTable::definition, "ALTER TABLE clicks ALTER n TYPE INT USING n + 1");
    }

    @Test
    void shouldChangeWithThePartitions() {
        assertEachChanges("events", CapturedTable::definition, """
                TRUNCATE e11
                ALTER TABLE e1 DETACH PARTITION e11; ALTER TABLE e1 ATTACH PARTITION e11 DEFAULT
                CREATE TABLE e2 PARTITION OF events FOR VALUES IN (2); DROP TABLE e2
                DROP TABLE e11
                """);
    }

    @Test
    void shouldChangeWithThePublication() {
        assertEachChanges("orders", CapturedTable::publication, """
                CREATE PUBLICATION pub FOR ALL TABLES
                DROP PUBLICATION pub; CREATE PUBLICATION pub FOR ALL TABLES
                DROP PUBLICATION pub; CREATE PUBLICATION pub FOR TABLE orders
                ALTER PUBLICATION pub SET (publish = 'insert'); ALTER PUBLICATION pub SET (publish = 'insert, update, delete, truncate')
                ALTER PUBLICATION pub SET TABLE orders WHERE (id > 0); ALTER PUBLICATION pub SET TABLE orders
                ALTER PUBLICATION pub SET TABLE orders (id); ALTER PUBLICATION pub SET TABLE orders
                ALTER PUBLICATION pub SET TABLES IN SCHEMA public
                ALTER PUBLICATION pub DROP TABLES IN SCHEMA public; ALTER PUBLICATION pub ADD TABLES IN SCHEMA public
                """);
    }

    @Test
    void shouldChangeOnlyTheSelectionAndTheKeyWithTheConfiguration() {
        CapturedTable usual = table("orders");

        for (String property : List.of("column.exclude.list=.*note", "message.key.columns=public.orders:code")) {
            CapturedTable other = table("orders", property);
            assertThat(other.selection()).isNotEqualTo(usual.selection());
            assertThat(other)
                    .usingRecursiveComparison()
                    .ignoringFields("selection", "key")
                    .isEqualTo(usual);
        }
    }

    @Test
    void shouldChangeTheSelectionWhenRowsAreNoLongerMergedOrHidden() {
        String[] properties = {createUser(), "message.key.columns=public.orders:code"};
        run("ALTER TABLE orders DROP CONSTRAINT orders_code_key, ENABLE ROW LEVEL SECURITY");

        for (String remedy : List.of("CREATE UNIQUE INDEX ON orders (code)", "ALTER ROLE " + name + " BYPASSRLS")) {
            String before = table("orders", properties).selection();
            run(remedy);
            assertThat(table("orders", properties).selection()).as(remedy).isNotEqualTo(before);
        }
    }

    @Test
    void shouldStayThroughRoutineWork() throws Exception {
        run("CREATE PUBLICATION pub FOR TABLE orders, clicks, narrow, events WITH (publish_via_partition_root)");
        Map<String, CapturedTable> before = source().catalog().tables();

        run("""
                INSERT INTO events VALUES (1); VACUUM FREEZE ANALYZE; VACUUM FULL orders, pg_attribute; REINDEX TABLE orders; TRUNCATE clicks, orders;
                GRANT SELECT ON ALL TABLES IN SCHEMA public TO PUBLIC; COMMENT ON COLUMN orders.id IS 'number';
                CREATE UNIQUE INDEX ON orders (code, id); CREATE INDEX ON events (note); CREATE INDEX CONCURRENTLY ON clicks (n);
                CREATE TABLE lines (id INT REFERENCES orders); ALTER TABLE clicks ADD FOREIGN KEY (n) REFERENCES events; ALTER PUBLICATION pub ADD TABLE lines;
                CREATE TRIGGER t BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()""");
        postgres.kill();
        postgres.start();

        assertThat(source().catalog().tables()).containsAllEntriesOf(before);
    }

    @Test
    void shouldBeReadWhileAMigrationLocksTheTables() throws SQLException {
        source().maintainPublication();
        try (Connection migration = jdbc.getDataSource().getConnection();
                Statement statement = migration.createStatement()) {
            statement.execute("BEGIN; LOCK orders, events, clicks");

            Catalog catalog = source("signal.data.collection=public.narrow").catalog();

            assertThat(catalog.tables()).containsOnlyKeys("public.orders", "public.events", "public.clicks");
            assertThat(catalog.otherTables()).containsOnly("public.narrow");
            assertThat(table("orders").uniqueColumns()).containsExactly("id");
            assertThat(table("clicks").hasKey()).isFalse();
        }
    }

    private void assertEachChanges(String table, Function<CapturedTable, String> hash, String migrations) {
        migrations.lines().forEach(migration -> {
            String before = hash.apply(table(table));
            run(migration);
            awaitStatistics();
            assertThat(hash.apply(table(table))).as(migration).isNotEqualTo(before);
        });
    }

    /** A session reports them when it ends. */
    private void awaitStatistics() {
        await().until(() -> jdbc.queryForObject(
                "SELECT count(*) = 1 FROM pg_stat_activity WHERE datname = current_database()", Boolean.class));
    }

    private CapturedTable table(String table, String... properties) {
        return source(properties).catalog().tables().get("public." + table);
    }
}
