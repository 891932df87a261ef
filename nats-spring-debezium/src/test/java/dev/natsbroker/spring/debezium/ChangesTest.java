package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.change.Change;
import dev.natsbroker.spring.change.Change.Operation;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a stream and a listener get from a PostgreSQL. */
@Tag("full")
@Tag("capture")
class ChangesTest extends PostgresFixture {
    record Invoice(
            int id,
            String customerName,
            BigDecimal total,
            BigDecimal rate,
            LocalDate dueOn,
            LocalTime dueAt,
            LocalDateTime printed,
            Instant paidAt,
            UUID token,
            String state) {}

    static final class Invoices {
        final List<Change<Invoice>> changes = new CopyOnWriteArrayList<>();

        @JetStreamListener(
                stream = "${source}",
                consumer = "books",
                subjects = "cdc.${source}.public.invoices.{id}",
                orderBy = "id")
        void changed(Change<Invoice> change) {
            changes.add(change);
        }
    }

    @Test
    void shouldGiveAListenerTheSnapshotAndThenEachChangeWithItsTypes() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute(
                "CREATE TABLE invoices (id INT PRIMARY KEY, customer_name TEXT, total NUMERIC(20, 2), rate NUMERIC, due_on DATE, due_at TIME,"
                        + " printed TIMESTAMP, paid_at TIMESTAMPTZ, token UUID, state TEXT DEFAULT 'new')");
        jdbc.execute(
                "INSERT INTO invoices VALUES (1, 'Zoë', 123456789012345678.91, 0.125, '2026-03-01', '09:30', '2026-02-01 10:00:00.123456',"
                        + " '2026-02-02 12:00+02', '00000000-0000-0001-0000-000000000002', NULL)");
        Invoice invoice = new Invoice(
                1,
                "Zoë",
                new BigDecimal("123456789012345678.91"),
                new BigDecimal("0.125"),
                LocalDate.of(2026, 3, 1),
                LocalTime.of(9, 30),
                LocalDateTime.parse("2026-02-01T10:00:00.123456"),
                Instant.parse("2026-02-02T10:00:00Z"),
                new UUID(1, 2),
                null);

        Instance instance = start(List.of("source=" + name), Invoices.class);
        awaitCaughtUp();
        jdbc.execute("UPDATE invoices SET id = 1; DELETE FROM invoices");

        List<Change<Invoice>> changes = instance.bean(Invoices.class).changes;
        await().until(() -> changes.size() == 3);
        assertThat(changes)
                .extracting(Change::op, Change::after)
                .containsExactly(
                        tuple(Operation.READ, invoice),
                        tuple(Operation.UPDATE, invoice),
                        tuple(Operation.DELETE, null));
        assertThat(changes.get(2).before().id()).isEqualTo(1);
        assertThat(changes.get(2).source()).containsEntry("table", "invoices");
        MeterRegistry meters = new SimpleMeterRegistry();
        instance.bean(SourceMeters.class).bindTo(meters);
        await().untilAsserted(() -> {
            assertThat(meters.get("nats.source.changes").functionCounter().count())
                    .isEqualTo(3);
            assertThat(meters.get("nats.source.up").gauge().value()).isEqualTo(1);
            assertThat(meters.get("nats.source.age").timeGauge().value()).isBetween(0.0, 600.0);
            assertThat(meters.get("nats.source.slot.size").gauge().value()).isNotNegative();
        });
    }

    @Test
    void shouldKeepApartWhatOnlyLooksAlike() throws Exception {
        streams.addStream(stream().duplicateWindow(Duration.ofMinutes(2)).build());
        jdbc.execute(
                "CREATE TABLE \"bär\" (a TEXT, b TEXT, PRIMARY KEY (a, b)); CREATE TABLE \"bör\" (a INT); CREATE TABLE \"x.y\" (a BYTEA PRIMARY KEY)");
        startAndCatchUp("properties.table.exclude.list=public.orders");

        jdbc.execute(
                "INSERT INTO \"bär\" VALUES ('a.b', '* >'), ('', ','), (',', ''); UPDATE \"bär\" SET a = 'new' WHERE a = ''");
        jdbc.execute("COPY \"bör\" FROM PROGRAM 'echo 1; echo 1; echo 1'");
        jdbc.execute(
                "INSERT INTO \"x.y\" VALUES ('\\x00ff'); INSERT INTO orders VALUES (1); TRUNCATE \"bär\", \"x.y\"");
        awaitCaughtUp();

        assertThat(stored().stream()
                        .map(change -> change.op() + " " + change.subject().replace("cdc." + name + ".public.", "")))
                .containsExactly(
                        "c b%C3%A4r.a%2Eb,%2A%20%3E",
                        "c b%C3%A4r.$empty,%2C",
                        "c b%C3%A4r.%2C,$empty",
                        "d b%C3%A4r.$empty,%2C",
                        "c b%C3%A4r.new,%2C",
                        "c b%C3%B6r.$none",
                        "c b%C3%B6r.$none",
                        "c b%C3%B6r.$none",
                        "c x%2Ey.00FF",
                        "t b%C3%A4r.$all",
                        "t x%2Ey.$all");
    }

    @Test
    void shouldFindTheStreamOfAKeyWithQuotesAndBackslashes() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("CREATE TABLE files (path TEXT PRIMARY KEY)");
        jdbc.update("INSERT INTO files VALUES (?)", "\"C:\\x\"");

        startAndCatchUp();

        assertThat(briefs()).containsExactly("r %22C:%5Cx%22");
    }

    @Test
    void shouldNameTheColumnsWhoseChangesWouldBeWrong() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("""
                CREATE TABLE users (id INT PRIMARY KEY, mail TEXT NOT NULL UNIQUE); ALTER TABLE users REPLICA IDENTITY USING INDEX users_mail_key;
                CREATE TABLE ranks (id INT PRIMARY KEY DEFERRABLE);
                ALTER TABLE orders ADD twice INT GENERATED ALWAYS AS (id * 2) STORED, ADD grid INT[][], ADD weights FLOAT8[]
                """);
        Instance first = startAndCatchUp();
        awaitDown(first, "[public.users.id]", "[public.ranks.id]", "[public.orders.twice]", "[public.orders.grid]");
        first.close();

        jdbc.execute(
                "ALTER TABLE orders REPLICA IDENTITY FULL; INSERT INTO users VALUES (5, 'ann'); DELETE FROM users");
        jdbc.execute(
                "INSERT INTO orders (id, weights) SELECT 1, array_agg(random()) FROM generate_series(1, 1000); UPDATE orders SET note = 'a'");
        Instance second = startAndCatchUp(
                "properties.message.key.columns=public.users:mail",
                "properties.table.exclude.list=public.ranks",
                "properties.column.exclude.list=public.orders.(twice|grid)");

        await().until(() -> second.details().containsKey("slotBytes"));
        awaitUp(second);
        assertThat(briefs()).containsExactly("c ann", "d ann", "c 1", "u 1");
    }

    @Test
    void shouldPublishAPartitionedTableUnderItsOwnName() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("CREATE TABLE events (id INT PRIMARY KEY, days DATE[]) PARTITION BY RANGE (id);"
                + " CREATE TABLE events_1 PARTITION OF events DEFAULT; INSERT INTO events VALUES (1);"
                + " ALTER TABLE events REPLICA IDENTITY FULL; ALTER TABLE events_1 REPLICA IDENTITY FULL");
        Instance instance = startAndCatchUp("properties.table.include.list=public.events");

        jdbc.execute("INSERT INTO events VALUES (2, '{2026-03-01, NULL}')");
        awaitCaughtUp();

        assertThat(stored())
                .extracting(StoredChange::table, StoredChange::brief)
                .containsExactly(tuple("events", "r 1"), tuple("events", "c 2"));
        assertThat(stored().get(1).after().path("days")).hasToString("[\"2026-03-01\",null]");
        awaitUp(instance);
    }

    @Test
    void shouldNotTakeAChangeForTheLogicalMessageBeforeIt() throws Exception {
        streams.addStream(stream().duplicateWindow(Duration.ofMinutes(2)).build());
        startAndCatchUp("properties.message.prefix.include.list=audit");

        jdbc.execute(
                "INSERT INTO orders VALUES (1); SELECT pg_logical_emit_message(true, 'audit', 'x'); UPDATE orders SET note = 'a'");
        awaitCaughtUp();

        assertThat(briefs()).containsExactly("c 1", "m audit", "u 1");
    }

    @Test
    void shouldCompactATableAndLetItsDeletesExpire() throws Exception {
        streams.addStream(stream().maxMessagesPerSubject(1).allowMessageTtl().build());
        startAndCatchUp("delete-ttl=1s", "properties.snapshot.mode=no_data");

        jdbc.execute(
                "INSERT INTO orders VALUES (1, 'a'), (2, 'a'); UPDATE orders SET note = 'b'; DELETE FROM orders WHERE id = 1");
        awaitCaughtUp();

        await().untilAsserted(() -> assertThat(briefs()).containsExactly("u 2"));
    }

    @Test
    void shouldRefuseToCompactATableWithoutAKey() throws Exception {
        streams.addStream(stream().maxMessagesPerSubject(1).build());
        jdbc.execute("CREATE TABLE clicks AS SELECT generate_series(1, 3) AS n");

        Instance instance = start();
        awaitDown(instance, "have no key and share one subject", "keeps only 1");
        streams.updateStream(stream().build());

        awaitCaughtUp();
        assertThat(briefs()).containsExactly("r $none", "r $none", "r $none");
        awaitUp(instance);
    }

    @Test
    void shouldAdvanceTheSlotWhileOnlyAnotherDatabaseChanges() throws Exception {
        streams.addStream(stream().build());
        startAndCatchUp();

        database("postgres").execute("CREATE TABLE " + name + " AS SELECT generate_series(1, 1000)");
        awaitCaughtUp();

        assertThat(stored()).isEmpty();
    }

    @Test
    void shouldWorkWithoutASuperuserAndNameATableThatThePublicationLacks() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("CREATE ROLE reader LOGIN REPLICATION; GRANT SELECT ON orders TO reader; CREATE PUBLICATION nats_"
                + name + " FOR TABLE orders");
        Instance instance = startAndCatchUp("properties.database.user=reader");
        awaitUp(instance);

        jdbc.execute("CREATE TABLE returns (id INT PRIMARY KEY)");

        awaitDown(instance, "[public.returns] are missed", "publication 'nats_" + name + "'");
    }
}
