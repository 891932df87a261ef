package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.debezium.resync.ResyncReport;
import dev.natsbroker.spring.debezium.resync.ResyncReport.Keys;
import dev.natsbroker.spring.debezium.resync.StreamReader;
import dev.natsbroker.spring.debezium.resync.StreamReader.Page;
import dev.natsbroker.spring.debezium.resync.TableReader;
import io.nats.client.PurgeOptions;
import io.nats.client.api.StorageType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Filter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

/** How a table gets in step with its stream again. */
@Tag("full")
@Tag("capture")
class ResyncTest extends PostgresFixture {
    private static final String ORDERS = "public.orders";

    private Instance instance;
    private SourcesEndpoint endpoint;

    private void run(String... properties) {
        run(Instance.ofSource(name, properties));
    }

    private void run(List<String> properties) {
        List<String> all = new ArrayList<>(properties);
        all.add("management.endpoints.web.exposure.include=natssources");
        instance = start(all);
        endpoint = instance.bean(SourcesEndpoint.class);
        awaitInStep(instance);
    }

    private void assertInStep() throws Exception {
        awaitInStep(instance);
        assertThat(Folded.stream(stored())).containsExactlyElementsOf(Folded.database(jdbc));
    }

    private ResyncReport resync(String table, boolean isDryRun) {
        endpoint.resync(name, table, isDryRun);
        await().until(() ->
                String.valueOf(endpoint.table(name, table).get("state")).endsWith("-step"));
        return (ResyncReport) endpoint.table(name, table).get("report");
    }

    private void forge(int id, String op) throws Exception {
        String row = op.equals("d") ? "null" : "{\"id\": " + id + ", \"note\": \"forged\"}";
        String envelope = """
                {"op": "%s", "after": %s, "source": {"schema": "public", "table": "orders"}}""".formatted(op, row);
        nats.jetStream().publish("cdc." + name + ".public.orders." + id, envelope.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void shouldReportTheRowsThatDifferAndThenPublishOnlyThose() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders SELECT generate_series(1, 3), 'a'");
        run();
        run(); // the standby takes the requests
        forge(1, "d");
        forge(2, "u");
        forge(9, "c");

        ResyncReport report = resync(ORDERS, true);

        assertThat(List.of(report.missing(), report.different(), report.extra()))
                .flatMap(Keys::first)
                .containsExactly("1", "2", "9");
        assertThat(stored()).hasSize(6);
        awaitDown(instance, "[public.orders]", "3 of its rows", "POST /actuator/natssources/" + name);

        resync(ORDERS, false);

        assertInStep();
        assertThat(briefs()).hasSize(9).endsWith("d 9", "r 1", "r 2");
        assertThatThrownBy(() -> endpoint.resync(name, "orders", null))
                .hasMessageContaining("not one of [public.orders]");
    }

    @Test
    void shouldFindNoDifferenceUnderTrafficAndMendAllChunksOnPartitions() throws Exception {
        int rows = TableReader.CHUNK_ROWS + 200;
        jdbc.execute(
                "CREATE TABLE accounts (id BIGINT PRIMARY KEY, n INT); INSERT INTO accounts SELECT generate_series(0, "
                        + rows + "), 0");
        run(Stream.of("subjects=cdc." + name + ".>", "partitions=2", "max-messages-per-subject=1")
                .map(each -> "nats.jetstream.streams." + name + "." + each)
                .toList());
        Load load = new Load(
                postgres.url().replace("/postgres?", "/" + name + "?"), rows, 1, new AtomicLong()::incrementAndGet);
        try {
            assertThat(resync("public.accounts", true).remainingDoubt(true)).isNull();
        } finally {
            load.stop();
        }

        jdbc.execute("ALTER TABLE accounts ADD paid BOOLEAN DEFAULT TRUE");
        await().until(() -> {
            jdbc.execute(
                    "UPDATE accounts SET n = n + 1 WHERE id % 200 = 0; DELETE FROM accounts WHERE id = (SELECT min(id) FROM accounts)");
            return !((ResyncReport) endpoint.table(name, "public.accounts").get("report")).dryRun();
        });

        awaitInStep(instance);
        List<StoredChange> all = new ArrayList<>(StoredChange.allIn(streams, name + "-0"));
        all.addAll(StoredChange.allIn(streams, name + "-1"));
        assertThat(Folded.stream(all)).containsExactlyElementsOf(Folded.database(jdbc));
    }

    @Test
    void shouldDeleteARowWhoseKeyWasRenamedAndTheOldKeysBeforeTheNewOnes() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders VALUES (1, 'a'), (2, 'b')");
        run();

        jdbc.execute("DELETE FROM orders WHERE id = 2; ALTER TABLE orders RENAME id TO number");
        assertInStep();
        jdbc.execute(
                "ALTER TABLE orders DROP CONSTRAINT orders_pkey, ADD PRIMARY KEY (number, note); UPDATE orders SET number = 1");
        assertInStep();

        assertThat(briefs()).containsExactly("r 1", "r 2", "d 2", "r 1", "u 1,a", "d 1", "r 1,a");
        assertThat(stored().get(2).envelope().at("/before/number").asInt()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFillAPurgedStreamAgain(boolean deletesExpire) throws Exception {
        streams.addStream((deletesExpire ? stream().maxMessagesPerSubject(1).allowMessageTtl() : stream()).build());
        jdbc.execute("INSERT INTO orders VALUES (1), (2)");
        run();

        streams.purgeStream(name);

        await().untilAsserted(() -> assertThat(briefs()).containsExactly("r 1", "r 2"));
        assertInStep();
    }

    @Test
    void shouldLeaveOutWhatTheApplicationHasLeftOut() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders VALUES (1, 'old')");
        run(
                "properties.snapshot.mode=no_data",
                "properties.skipped.operations=d",
                "properties.column.mask.with.3.chars=public.orders.note",
                "properties.transforms=route",
                "properties.transforms.route.type=org.apache.kafka.connect.transforms.RegexRouter",
                "properties.transforms.route.regex=(.*)public.orders",
                "properties.transforms.route.replacement=$1sales");
        jdbc.execute("INSERT INTO orders VALUES (2, 'secret'), (3, 'secret'); DELETE FROM orders WHERE id = 3");

        jdbc.execute("ALTER TABLE orders ADD paid BOOLEAN DEFAULT TRUE");

        awaitInStep(instance);
        assertThat(briefs()).containsExactly("c 2", "c 3", "r 2");
        assertThat(stored().get(2).subject()).isEqualTo("cdc." + name + ".sales.2");
        assertThat(stored().get(2).after()).hasToString("{\"id\":2,\"note\":\"***\",\"paid\":true}");

        jdbc.execute("ALTER TABLE orders DROP CONSTRAINT orders_pkey, ADD PRIMARY KEY (id, paid)");
        awaitInStep(instance);
        assertThat(briefs()).contains("r 2,true");
    }

    @Test
    void shouldKeepTheRowsOfARenamedTableWhoseSubjectsStay() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders VALUES (1)");
        run(
                "properties.transforms=route",
                "properties.transforms.route.type=org.apache.kafka.connect.transforms.RegexRouter",
                "properties.transforms.route.regex=(.*)public.*orders",
                "properties.transforms.route.replacement=$1sales");

        jdbc.execute("ALTER TABLE orders RENAME TO all_orders");

        awaitInStep(instance);
        assertThat(briefs()).containsExactly("r 1", "r 1");
    }

    /** Drops the rows of snapshots. */
    public static final class OnlyChanges extends Filter<SourceRecord> {
        @Override
        public @Nullable SourceRecord apply(SourceRecord record) {
            return Envelopes.READ.equals(Envelopes.operationOf(record)) ? null : record;
        }
    }

    @Test
    void shouldNotTakeRowsThatATransformDropsForDeleted() throws Exception {
        streams.addStream(stream().build());
        run("properties.transforms=changes", "properties.transforms.changes.type=" + OnlyChanges.class.getName());
        jdbc.execute("INSERT INTO orders VALUES (1)");

        resync(ORDERS, false);

        assertThat(briefs()).containsExactly("c 1");
    }

    @Test
    void shouldCompareWhatAReleaseWithoutResyncsHasStored() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders VALUES (1)");
        run();
        instance.bean(ChangeSources.class).stop();
        nats.keyValue(StateStore.BUCKET).delete(name + ".tables");
        forge(1, "u");

        instance.bean(ChangeSources.class).start();

        awaitDown(instance, "[public.orders]", "a dry run has found differences");
        assertThat(stored()).hasSize(2);
    }

    @Test
    void shouldNotRepeatTheRowsThatALimitHasRemoved() throws Exception {
        streams.addStream(stream().maxMessages(2).build());
        run();

        jdbc.execute("INSERT INTO orders SELECT generate_series(1, 5)");
        awaitCaughtUp();

        jdbc.execute("ALTER TABLE orders ADD paid BOOLEAN");
        awaitInStep(instance);

        assertThat(resync(ORDERS, true).missing().count()).isEqualTo(3);
        awaitInStep(instance);
        assertThat(briefs()).containsExactly("c 4", "c 5");
    }

    @Test
    void shouldCopyATableWithoutAKeyOnlyWhenTold() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("CREATE TABLE clicks AS SELECT generate_series(1, 3) AS n");
        run();

        jdbc.execute("ALTER TABLE clicks ADD page TEXT DEFAULT 'home'");
        awaitDown(instance, "[public.clicks]", "POST /actuator/natssources/");
        assertThat(stored()).hasSize(3);
        assertThatThrownBy(() -> endpoint.resync(name, "public.clicks", true)).hasMessageContaining("has no key");

        endpoint.accept(name, "public.clicks");
        awaitInStep(instance);
        assertThat(stored()).hasSize(3);

        endpoint.resync(name, "public.clicks", false);
        await().until(() -> jdbc.update("INSERT INTO clicks VALUES (4)") == 1
                && endpoint.table(name, "public.clicks").containsKey("report"));

        assertInStep();
    }

    @Test
    void shouldNameATableThatCannotBeDecodedAndGoOnWithTheOthers() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("CREATE TABLE boards (id INT PRIMARY KEY, cells INT[]); INSERT INTO boards VALUES (7, '{1}')");
        run();

        jdbc.execute("UPDATE boards SET cells = '{{1}, {2}}'; INSERT INTO orders VALUES (1)");

        awaitDown(instance, "[public.boards]", "cannot be decoded, such as that with the key 7");
        assertThat(briefs()).containsExactly("r 7", "c 1");
        jdbc.execute("UPDATE boards SET cells = '{1, 2}'");
        resync("public.boards", false);
        assertInStep();
    }

    @Test
    void shouldNotTakeRowsThatItCannotSeeForDeleted() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute(
                "INSERT INTO orders VALUES (1); CREATE ROLE reader LOGIN REPLICATION; GRANT SELECT ON orders TO reader; CREATE PUBLICATION nats_"
                        + name + " FOR TABLE orders");
        run("properties.database.user=reader");

        jdbc.execute("ALTER TABLE orders ENABLE ROW LEVEL SECURITY");
        endpoint.resync(name, ORDERS, false);

        awaitDown(instance, "its resync has failed", "row-level security");
        jdbc.execute("CREATE POLICY everything ON orders USING (true)");
        assertInStep();
        assertThat(briefs()).containsExactly("r 1");
    }

    @Test
    void shouldWaitForATransactionThatWroteBeforeTheTableWasPublished() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("CREATE PUBLICATION nats_" + name);
        instance = startAndCatchUp();
        try (var writer = jdbc.getDataSource().getConnection();
                var insert = writer.createStatement()) {
            writer.setAutoCommit(false);
            insert.execute("INSERT INTO orders VALUES (1)");
            jdbc.execute("ALTER PUBLICATION nats_" + name + " ADD TABLE orders");
            for (int heartbeats = 0; heartbeats < 8; heartbeats++) {
                jdbc.execute("SELECT pg_logical_emit_message(true, 'progress', '')");
                awaitCaughtUp();
            }
            awaitDown(instance, "[public.orders]", "a resync is due or running");
            writer.commit();
        }

        assertInStep();
    }

    @Test
    void shouldListEachSubjectThatStaysWhileOthersAreRemovedBetweenTwoPages() throws Exception {
        streams.addStream(stream().storageType(StorageType.Memory).build());
        String table = "cdc." + name + ".many.";
        for (int key = 100_000; key <= 201_000; key++) {
            if (key % 1_000 == 0) {
                nats.jetStream().publish(table + key, null);
            } else {
                nats.publish(table + key, null);
            }
        }
        StreamReader reader = new StreamReader(start("enabled=false").bean(JetStreamOperations.class), StateStore.JSON);

        Page first = reader.subjects(name, table + "*", Page.BEFORE_FIRST);
        streams.purgeStream(name, PurgeOptions.builder().sequence(500).build());
        Page second = reader.subjects(name, table + "*", first);

        assertThat(List.of(first, second)).map(Page::isFinal).containsExactly(false, true);
        assertThat(second.subjects()).hasSize(1_001).startsWith(table + 200_000);
    }

    @Test
    void shouldGoOnWithoutItsSlotOrItsStreamAfterOneCall() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders VALUES (1), (2)");
        run();
        instance.bean(ChangeSources.class).stop();
        dropSlot();
        jdbc.execute("UPDATE orders SET id = 3 WHERE id = 1");
        instance.bean(ChangeSources.class).start();
        awaitDown(instance, "is missing", "POST /actuator/natssources/" + name);

        endpoint.resyncAll(name, null);
        await().untilAsserted(() -> assertThat(briefs()).containsExactly("r 1", "r 2", "d 1", "r 3"));
        assertInStep();

        streams.deleteStream(name);
        streams.addStream(stream().build());
        await().until(() -> state().isLost());
        jdbc.execute("DELETE FROM orders WHERE id = 2");
        endpoint.resyncAll(name, null);
        assertInStep();
        assertThat(briefs()).containsExactly("d 2", "r 3");
    }

    @Test
    void shouldRemoveWhatAPromotedStandbyHasNeverHad() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders VALUES (1, 'a')");
        run();
        ChangeSources sources = instance.bean(ChangeSources.class);
        sources.stop();
        Path data = Path.of(jdbc.queryForObject("SHOW data_directory", String.class));
        Path standby = data.resolveSibling("standby");
        jdbc.execute("CHECKPOINT");
        postgres.kill();
        assertThat(new ProcessBuilder("cp", "-a", data.toString(), standby.toString())
                        .start()
                        .waitFor())
                .isZero();
        postgres.start();
        jdbc.execute("UPDATE orders SET note = 'lost'; INSERT INTO orders VALUES (2)");
        sources.start();
        assertInStep();
        sources.stop();

        postgres.kill();
        FileSystemUtils.deleteRecursively(data);
        Files.move(standby, data);
        Files.createFile(data.resolve("standby.signal"));
        postgres.start();
        jdbc.execute("SELECT pg_promote()");
        sources.start();

        assertInStep();
        assertThat(briefs()).containsExactly("r 1", "u 1", "c 2", "d 2", "r 1");
    }
}
