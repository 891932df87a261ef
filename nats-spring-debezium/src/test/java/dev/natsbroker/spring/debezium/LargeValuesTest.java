package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The large values that PostgreSQL leaves out of an update that does not change them. */
@Tag("full")
@Tag("capture")
class LargeValuesTest extends PostgresFixture {
    private static final String LARGE = "x".repeat(5000);

    @BeforeEach
    void addLargeRow() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("ALTER TABLE orders ADD paid BOOLEAN, ALTER note SET STORAGE EXTERNAL");
        jdbc.update("INSERT INTO orders VALUES (1, ?)", LARGE);
    }

    private List<String> notes() throws Exception {
        return stored().stream()
                .map(change -> change.after().path("note").asString(""))
                .toList();
    }

    @Test
    void shouldFillThemInWhateverTheirTypeAndKey() throws Exception {
        jdbc.execute("""
                CREATE EXTENSION hstore;
                CREATE TABLE "Notes" AS SELECT gen_random_uuid() AS "Id", now() AS "user", current_date AS day, '\\x00ff'::bytea AS code, 1.50 AS price,
                    string_agg(u::text, '') AS "Text", string_agg(uuid_send(u), '') AS bytes, jsonb_agg(u) AS json, array_agg(u) AS ids,
                    array_agg(u::text) AS texts, array_agg(uuid_hash(u)) AS ints, array_agg(uuid_hash_extended(u, 0)) AS longs,
                    array_agg(uuid_send(u)) AS blobs, array_agg(to_jsonb(u)) AS jsons, array_agg(u::varchar(40)) AS names,
                    hstore(array_agg(u::text), array_agg(u::text)) AS map, to_tsvector(string_agg(u::text, ' ')) AS words
                FROM (SELECT gen_random_uuid() FROM generate_series(1, 1000)) random (u);
                ALTER TABLE "Notes" ADD PRIMARY KEY ("Id", "user", day, code, price)
                """);
        Instance instance = startAndCatchUp("properties.table.exclude.list=public.orders");

        jdbc.execute("UPDATE \"Notes\" SET price = price");
        awaitCaughtUp();

        List<StoredChange> stored = stored();
        assertThat(stored).hasSize(2);
        assertThat(stored.get(0).after().propertyNames())
                .hasSize(17)
                .filteredOn(column -> !stored.get(0)
                        .after()
                        .path(column)
                        .equals(stored.get(1).after().path(column)))
                .isEmpty();
        awaitUp(instance);
    }

    /** Gives the length of a JSON text. */
    public static final class Lengths implements CustomConverter<SchemaBuilder, RelationalColumn> {
        @Override
        public void configure(Properties properties) {}

        @Override
        public void converterFor(RelationalColumn column, ConverterRegistration<SchemaBuilder> registration) {
            if (column.typeName().equals("json")) {
                registration.register(
                        SchemaBuilder.int32(), value -> String.valueOf(value).length());
            }
        }
    }

    @Test
    void shouldConvertThemLikeAnyOtherValue() throws Exception {
        jdbc.execute("""
                CREATE TABLE notes AS SELECT 1 AS id, t AS cut, t AS masked, t AS hashed, t::bytea AS bytes, to_json(t) AS own
                FROM (SELECT string_agg(md5(i::text), '') FROM generate_series(1, 400) i) noise (t);
                ALTER TABLE notes ADD PRIMARY KEY (id); ALTER DATABASE %s SET bytea_output = escape""".formatted(name));
        startAndCatchUp(
                "properties.table.include.list=public.notes",
                "properties.column.truncate.to.5.chars=public.notes.cut",
                "properties.column.mask.with.3.chars=public.notes.masked",
                "properties[column.mask.hash.v2.MD5.with.salt.s]=public.notes.hashed",
                "properties.binary.handling.mode=hex",
                "properties.converters=lengths",
                "properties.lengths.type=" + Lengths.class.getName());

        jdbc.execute("UPDATE notes SET id = id");
        awaitCaughtUp();

        assertThat(briefs()).containsExactly("r 1", "u 1");
        assertThat(stored().get(1).after()).isEqualTo(stored().get(0).after());
        assertThat(stored().get(1).after().toString().replace("\"", ""))
                .matches("\\{id:1,cut:c4ca4,masked:\\*{3},hashed:\\w{32},bytes:6334\\d{25596},own:12802}");
    }

    @Test
    void shouldStopWhileOneCannotBeRead() throws Exception {
        jdbc.execute("CREATE ROLE reader LOGIN REPLICATION; GRANT SELECT ON orders TO reader; CREATE PUBLICATION nats_"
                + name + " FOR TABLE orders");
        Instance instance = startAndCatchUp("properties.database.user=reader");

        jdbc.execute("REVOKE SELECT ON orders FROM reader; UPDATE orders SET paid = TRUE");
        awaitDown(instance, "[note] of public.orders", "permission denied");
        jdbc.execute("GRANT SELECT ON orders TO reader");
        awaitCaughtUp();

        assertThat(notes()).containsExactly(LARGE, LARGE);
    }

    @Test
    void shouldNotReadOneBeforeItsTransactionIsVisible() throws Exception {
        jdbc.execute("ALTER DATABASE " + name + " SET synchronous_commit = local");
        startAndCatchUp();
        awaitStandbys("absent");
        try {
            CompletableFuture<Void> commit = CompletableFuture.runAsync(
                    () -> jdbc.execute(
                            "SET synchronous_commit = on; UPDATE orders SET note = note || 'y'; UPDATE orders SET paid = TRUE"));
            await().until(() -> stored().size() == 3
                    || !jdbc.queryForList("SELECT pid FROM pg_stat_activity WHERE query LIKE 'SELECT txid_visible%'")
                            .isEmpty());
            awaitStandbys("");
            commit.join();
        } finally {
            awaitStandbys("");
        }
        awaitCaughtUp();

        assertThat(notes()).map(String::length).containsExactly(5000, 5001, 5001);
    }

    /** The checkpointer tells the other processes whether a commit has to wait. */
    private void awaitStandbys(String names) {
        jdbc.execute("ALTER SYSTEM SET synchronous_standby_names = '" + names + "'");
        jdbc.execute("SELECT pg_reload_conf()");
        await().until(() -> names.equals(jdbc.queryForObject("SHOW synchronous_standby_names", String.class)));
        jdbc.execute("CHECKPOINT");
    }

    @Test
    void shouldGoOnIfTheRowOrTheColumnIsGone() throws Exception {
        jdbc.execute("ALTER TABLE orders ADD old TEXT, ALTER old SET STORAGE EXTERNAL; UPDATE orders SET old = note");
        startAndCatchUp();

        jdbc.execute("UPDATE orders SET paid = TRUE; ALTER TABLE orders DROP old");
        awaitCaughtUp();
        jdbc.execute("UPDATE orders SET paid = FALSE; DELETE FROM orders");
        awaitCaughtUp();

        assertThat(notes()).containsExactly(LARGE, LARGE, "__debezium_unavailable_value", "");
    }

    @Test
    void shouldGoOnIfTheRowIsGoneAndTheTypeHasNoPlaceholder() throws Exception {
        jdbc.execute(
                "ALTER TABLE orders ADD weights FLOAT8[]; UPDATE orders SET weights = ARRAY(SELECT random() FROM generate_series(1, 1000))");
        startAndCatchUp();

        jdbc.execute("UPDATE orders SET paid = TRUE; UPDATE orders SET id = 2");
        awaitCaughtUp();

        assertThat(stored())
                .map(change ->
                        change.brief() + " " + change.after().path("weights").size())
                .containsExactlyInAnyOrder("r 1 1000", "u 1 0", "d 1 0", "c 2 1000");
    }

    @Test
    void shouldShowDebeziumsOwnProcessorTheRealTypes() throws Exception {
        jdbc.execute("ALTER TABLE orders ADD sizes INT[]");
        startAndCatchUp(
                "properties.post.processors=reselect",
                "properties.post.processors.reselect.type=io.debezium.processors.reselect.ReselectColumnsPostProcessor",
                "properties.post.processors.reselect.reselect.error.handling.mode=fail");

        jdbc.execute("UPDATE orders SET paid = TRUE; UPDATE orders SET sizes = '{7}'");
        awaitCaughtUp();

        assertThat(notes()).containsExactly(LARGE, LARGE, LARGE);
        assertThat(stored().get(1).after().path("sizes").toString())
                .as("a null is read again")
                .isEqualTo("[7]");
    }

    @Test
    void shouldLeaveThePlaceholderWithoutPostProcessors() throws Exception {
        startAndCatchUp("properties.post.processors=");

        jdbc.execute("UPDATE orders SET paid = TRUE");
        awaitCaughtUp();

        assertThat(notes()).containsExactly(LARGE, "__debezium_unavailable_value");
    }
}
