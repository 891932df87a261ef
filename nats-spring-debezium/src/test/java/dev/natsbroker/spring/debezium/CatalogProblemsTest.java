package dev.natsbroker.spring.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.debezium.catalog.CapturedTable;
import dev.natsbroker.spring.debezium.catalog.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is not known to work is named, and the remedy that is named works. */
@Tag("full")
@Tag("capture")
class CatalogProblemsTest extends CatalogFixture {
    private static final String PARTITIONED = """
            CREATE TABLE t (id INT PRIMARY KEY, n INT) PARTITION BY RANGE (id);
            CREATE TABLE t1 PARTITION OF t DEFAULT PARTITION BY RANGE (id); CREATE TABLE t11 PARTITION OF t1 DEFAULT""";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            [public.t.p] is not known   | CREATE TYPE pair AS (a INT); CREATE DOMAIN d AS pair; CREATE TABLE t (p d, n INT) |
            [public.t.m] can be null    | CREATE TABLE t (m TEXT UNIQUE); INSERT INTO t VALUES (NULL), (NULL) |
            [public.t.m] can be null    | CREATE TABLE t (m INT NOT NULL); CREATE UNIQUE INDEX ON t (m) WHERE m > 0 |
            [public.t.a] can be null    | CREATE TABLE t (b INT NOT NULL UNIQUE, a INT UNIQUE); ALTER TABLE t REPLICA IDENTITY FULL |
            [public.orders.note] can be | | message.key.columns=public.orders:note
            [public.t.m] can be null    | CREATE TABLE t (m INT NOT NULL) | message.key.columns=public.t:m
            [public.t.a, public.t.b]    | CREATE TABLE t (a INT NOT NULL, b INT NOT NULL); CREATE UNIQUE INDEX i ON t (a) INCLUDE (b); ALTER TABLE t REPLICA IDENTITY USING INDEX i |
            deferrable key [public.T.I] | CREATE TABLE "T" ("I" INT PRIMARY KEY DEFERRABLE) |
            lacks the key [public.t.m]  | CREATE TABLE t (id INT PRIMARY KEY, m INT NOT NULL UNIQUE) | message.key.columns=public.t:m
            public.orders lacks the key | ALTER TABLE orders REPLICA IDENTITY NOTHING |
            public.t, which inherits    | CREATE TABLE t () INHERITS (orders) |
            public.t is unlogged        | CREATE UNLOGGED TABLE t (id INT PRIMARY KEY) |
            column [public.orders.g]    | ALTER TABLE orders ADD g INT GENERATED ALWAYS AS (id) STORED |
            key columns [public.t.g]    | CREATE TABLE t (n INT, g INT GENERATED ALWAYS AS (n) STORED PRIMARY KEY) |
            arrays [public.orders.g]    | CREATE DOMAIN grid AS INT[][]; ALTER TABLE orders ADD g grid |
            public.orders.Note] apart   | ALTER TABLE orders ADD "Note" TEXT |
            'orders' of table.include   | | table.include.list=orders
            delete of [public.orders]   | CREATE PUBLICATION pub FOR ALL TABLES WITH (publish = 'insert, update') | skipped.operations=t
            [public.orders] are missed  | CREATE PUBLICATION pub |
            filter for public.orders    | CREATE PUBLICATION pub FOR TABLE orders WHERE (id > 0) |
            without [public.orders.note | CREATE PUBLICATION pub FOR TABLE orders (id) |
            """)
    void shouldNameARemedyThatWorks(String problem, @Nullable String statements, @Nullable String property) {
        run(statements);

        assertMended(problem, property);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            public.t11 lacks the key    | ALTER TABLE t11 REPLICA IDENTITY NOTHING |
            public.t11 has another      | ALTER TABLE t REPLICA IDENTITY FULL |
            public.t11 is unlogged      | ALTER TABLE t11 SET UNLOGGED |
            the names of the partitions | CREATE PUBLICATION pub FOR ALL TABLES |
            under the name public.t;    | CREATE PUBLICATION pub FOR ALL TABLES WITH (publish_via_partition_root) | table.include.list=public.t11
            foreign partition public.f  | ALTER TABLE t DROP CONSTRAINT t_pkey; CREATE FOREIGN DATA WRAPPER w; CREATE SERVER s FOREIGN DATA WRAPPER w; \
                                          CREATE FOREIGN TABLE f PARTITION OF t1 FOR VALUES FROM (0) TO (1) SERVER s |
            """)
    void shouldNameARemedyForPartitions(String problem, String statements, @Nullable String property) {
        run(PARTITIONED + ";" + statements);

        assertMended(problem, property);
    }

    @Test
    void shouldNameWhatTheUserMayNotSee() {
        String user = createUser();
        run("CREATE PUBLICATION pub FOR ALL TABLES; REVOKE ALL ON SCHEMA public FROM PUBLIC");
        assertMended("may not read public.orders", user);

        run("ALTER TABLE orders ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON orders TO " + name + " USING (true)");
        assertThat(source(user).catalog().problems()).isEmpty();

        run("ALTER POLICY p ON orders USING (false)");
        assertMended("hide rows of public.orders", user);
    }

    @Test
    void shouldNameAPublicationThatIsGone() {
        assertThat(source().catalog().problems()).isEmpty();
        createSlot();

        assertMended("'pub' does not exist", "publication.autocreate.mode=disabled");
    }

    @Test
    void shouldNameAKeyThatIsLeftOut() {
        assertThat(source("column.exclude.list=public.orders.id").catalog().problems())
                .singleElement()
                .asString()
                .contains("[public.orders.id] are not captured");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CREATE TABLE clicks (n INT); CREATE UNIQUE INDEX ON clicks (abs(n)) |
            CREATE TYPE e AS ENUM ('a'); CREATE DOMAIN d AS INT; CREATE DOMAIN dd AS d; ALTER TABLE orders ADD e e, ADD es e[], ADD d dd |
            CREATE TYPE pair AS (a INT); ALTER TABLE orders ADD p pair | datatype.trusted.list=geometry, pair
            CREATE UNLOGGED TABLE other (m TEXT UNIQUE) | table.exclude.list=public.other
            CREATE PUBLICATION pub FOR TABLES IN SCHEMA public WITH (publish_via_partition_root) | publication.name=Pub
            CREATE PUBLICATION pub FOR TABLE t, orders (id) WITH (publish_via_partition_root) | column.exclude.list=.*note
            | publish.via.partition.root=false
            | table.include.list=public.t11
            | skipped.operations=d,t
            | plugin.name=decoderbufs
            """)
    void shouldTrust(@Nullable String statements, @Nullable String property) {
        run(PARTITIONED);
        run(statements);

        assertTrusted(property);
    }

    private void assertMended(String expected, @Nullable String property) {
        source(property).maintainPublication();
        List<String> problems = source(property).catalog().problems();
        assertThat(problems).anySatisfy(problem -> assertThat(problem).contains(expected));

        List<String> properties = new ArrayList<>(Stream.ofNullable(property).toList());
        for (String problem : problems) {
            String remedy = problem.split("`", -1)[1];
            if (Character.isUpperCase(remedy.charAt(0))) {
                run(remedy);
            } else {
                properties.add(remedy.replace(": ", "="));
            }
        }
        assertTrusted(properties.toArray(String[]::new));
    }

    private void assertTrusted(String... properties) {
        source(properties).maintainPublication();
        Catalog catalog = source(properties).catalog();
        assertThat(catalog.problems()).isEmpty();
        assertThat(catalog.tables().values()).isNotEmpty().allMatch(CapturedTable::isPublished);
    }
}
