package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.bench.spring.Postgres;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.debezium.resync.TableStore;
import dev.natsbroker.spring.kv.KeyValueOperations;
import io.nats.client.Nats;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Status;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** What a resync must not publish, each beside the nearest thing that it must. */
@Tag("full")
@Tag("capture")
class ResyncRestraintTest extends PostgresFixture {
    private static final String EVENTS = """
            CREATE TABLE events (id INT %s, note TEXT) PARTITION BY RANGE (id);
            CREATE TABLE e1 PARTITION OF events FOR VALUES FROM (10) TO (20);
            CREATE TABLE e2 PARTITION OF events FOR VALUES FROM (20) TO (30);
            CREATE TABLE e3 PARTITION OF events FOR VALUES FROM (30) TO (40);
            INSERT INTO events VALUES (10), (20), (30)""";

    private Instance instance;
    private SourcesEndpoint endpoint;

    private void run(String... properties) {
        List<String> all = new ArrayList<>(Instance.ofSource(name, properties));
        all.add("management.endpoints.web.exposure.include=natssources");
        instance = start(all);
        endpoint = instance.bean(SourcesEndpoint.class);
        awaitInStep(instance);
    }

    private void runOnEmptiedWorkQueue() throws Exception {
        streams.addStream(stream().retentionPolicy(RetentionPolicy.WorkQueue).build());
        run();
        streams.purgeStream(name);
    }

    private void migrate(String... transactions) {
        List.of(transactions).forEach(jdbc::execute);
        awaitInStep(instance);
    }

    private void migrateWhileStopped(String... transactions) {
        instance.bean(ChangeSources.class).stop();
        List.of(transactions).forEach(jdbc::execute);
        instance.bean(ChangeSources.class).start();
        awaitInStep(instance);
    }

    @Test
    void shouldDeleteOnlyWhatIsGoneFromARenamedTableAndNothingOfADroppedOne() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders VALUES (1), (2)");
        run();

        migrate("DELETE FROM orders WHERE id = 2; ALTER TABLE orders RENAME TO customer_orders");
        migrate("DROP TABLE customer_orders");

        assertThat(stored())
                .map(change -> change.table() + " " + change.brief())
                .containsExactly("orders r 1", "orders r 2", "orders d 2", "customer_orders r 1");
        assertThat(endpoint.tables(name)).isEmpty();
    }

    @Test
    void shouldLeaveTheRowsOfAnotherShardAlone() throws Exception {
        streams.addStream(stream().build());
        String west = name + "west";
        String[] router = {
            "properties.transforms=route",
            "properties.transforms.route.type=org.apache.kafka.connect.transforms.RegexRouter",
            "properties.transforms.route.regex=.*public(.*)",
            "properties.transforms.route.replacement=" + name + ".all$1",
            "properties.table.exclude.list=public.none"
        };
        jdbc.execute("CREATE DATABASE " + west);
        database(west)
                .execute(
                        "CREATE TABLE events (id INT PRIMARY KEY); INSERT INTO events VALUES (11), (20); CREATE TABLE clicks AS SELECT 1 AS n");
        jdbc.execute(EVENTS.formatted("PRIMARY KEY"));
        run(router);
        List<String> other = new ArrayList<>(Instance.reading(postgres, west, west));
        other.addAll(Instance.ofSource(west, router));
        other.addAll(Instance.ofSource(name, "enabled=false"));
        start(other);
        await().until(() -> stored().size() == 6);

        migrate("ALTER TABLE events ADD paid BOOLEAN; TRUNCATE e1; CREATE TABLE clicks AS SELECT 2 AS n");

        assertThat(briefs().stream().skip(6)).containsExactlyInAnyOrder("d 10", "r $none");
    }

    @Test
    void shouldLeaveTheRowsOfAShardWithTheSameNamesAlone() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute(EVENTS.formatted("PRIMARY KEY"));
        jdbc.execute("INSERT INTO orders VALUES (1)");
        run("properties.table.exclude.list=public.none");
        instance.bean(ChangeSources.class).stop(); // in one JVM, the names of their MBeans would collide
        try (Postgres west = new Postgres(Postgres.installed().orElseThrow(), "wal_level = logical", "fsync = off")) {
            west.start();
            new JdbcTemplate(new DriverManagerDataSource(west.url())).execute("CREATE DATABASE " + name);
            new JdbcTemplate(new DriverManagerDataSource(west.url().replace("/postgres?", "/" + name + "?")))
                    .execute(
                            "CREATE TABLE events (id INT PRIMARY KEY); INSERT INTO events VALUES (11); CREATE TABLE clicks AS SELECT 1 AS n");
            List<String> other = new ArrayList<>(Instance.reading(west, name, "west"));
            other.addAll(Instance.ofSource("west", "properties.topic.prefix=" + name));
            other.addAll(Instance.ofSource(name, "enabled=false"));
            Instance shard = start(other);
            await().until(() -> stored().size() == 6);
            shard.close();
        }

        migrateWhileStopped(
                "UPDATE e1 SET note = 'a'; TRUNCATE e1; CREATE TABLE clicks AS SELECT 2 AS n; ALTER TABLE orders ALTER id TYPE INT USING 2");

        assertThat(briefs().stream().skip(6)).containsExactlyInAnyOrder("u 10", "d 10", "r $none", "d 1", "r 2");
    }

    @Test
    void shouldKeepTheRowsOfARenamedTableWhoseNameIsInTheKey() throws Exception {
        streams.addStream(stream().retentionPolicy(RetentionPolicy.WorkQueue).build());
        jdbc.execute(EVENTS.formatted("PRIMARY KEY"));
        run(
                "properties.transforms=route",
                "properties.transforms.route.type=io.debezium.transforms.ByLogicalTableRouter",
                "properties.transforms.route.topic.regex=(.*)public.*events",
                "properties.transforms.route.topic.replacement=$1all");

        migrate("TRUNCATE e1; ALTER TABLE events RENAME TO old_events");

        assertThat(briefs().stream().skip(3)).singleElement().asString().startsWith("d 10,");
    }

    @Test
    void shouldPublishTheUnreadChangesOfATableThatIsGone() throws Exception {
        jdbc.execute("INSERT INTO orders VALUES (1)");
        runOnEmptiedWorkQueue();

        migrate(
                "INSERT INTO orders VALUES (2); DELETE FROM orders WHERE id = 1; DROP TABLE orders",
                "CREATE TABLE draft (id INT PRIMARY KEY); INSERT INTO draft VALUES (3); ALTER TABLE draft RENAME TO lines");

        assertThat(stored())
                .map(change -> change.op() + " " + change.envelope().findValue("id"))
                .containsExactly("c 2", "d 1", "c 3");
    }

    @Test
    void shouldGoOnAfterADroppedTableIfTheStreamNeedsKeys() throws Exception {
        streams.addStream(stream().maxMessagesPerSubject(1).build());
        jdbc.execute("CREATE TABLE lines (id INT PRIMARY KEY)");
        run();

        migrate("INSERT INTO orders VALUES (1); DROP TABLE orders", "INSERT INTO lines VALUES (2)");

        assertThat(briefs()).containsExactly("c 2");
    }

    @Test
    void shouldDeleteAlthoughItMayNotReadThePositionsOfOthers(@TempDir Path store) throws Exception {
        String config = """
                jetstream { store_dir: "%s" }
                listen: "127.0.0.1:-1"
                no_auth_user: app
                authorization { users: [{user: app, password: p, permissions: {publish: {deny: "$JS.API.DIRECT.GET.*.$KV.*.other"}}}] }
                """.formatted(store);
        try (NatsBroker broker = NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(config, BrokerOptions.defaults())
                .options())) {
            nats.close();
            nats = Nats.connect(broker.clientUri().toString());
            streams = nats.jetStreamManagement();
            streams.addStream(stream().build());
            jdbc.execute(EVENTS.formatted("PRIMARY KEY"));
            instance = start(List.of(
                    "nats.servers=" + broker.clientUri(), "nats.request-timeout=5s", "nats.connect-timeout=5s"));
            awaitInStep(instance);
            nats.keyValue(StateStore.BUCKET).put("other", "hidden");

            migrate("TRUNCATE e1");

            assertThat(briefs()).endsWith("d 10");
            instance.close();
        }
    }

    @Test
    void shouldKeepAnArchiveAlsoWhenAskedForAResync() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute(EVENTS.formatted("PRIMARY KEY"));
        jdbc.execute("INSERT INTO orders VALUES (1), (2); CREATE TABLE clicks AS SELECT 1 AS n");
        run("properties.skipped.operations=t", "properties.table.include.list=public.(orders|events|clicks)");

        migrate(
                "DELETE FROM orders WHERE id = 1; TRUNCATE orders, clicks, e1; DROP TABLE e2; ALTER TABLE events DETACH PARTITION e3");
        endpoint.resyncAll(name, true);
        awaitInStep(instance);
        endpoint.resyncAll(name, false);
        awaitInStep(instance);

        assertThat(briefs().stream().skip(6)).containsExactly("d 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEFAULT", "FULL"})
    void shouldGiveADeleteWhatARealOneHas(String identity) throws Exception {
        streams.addStream(stream().build());
        jdbc.execute(
                EVENTS.formatted(
                        "PRIMARY KEY, same INT NOT NULL DEFAULT 5, day DATE, secret TEXT, token UUID, sum NUMERIC, tags INT[]"));
        jdbc.execute(
                "UPDATE events SET same = 10, note = 'a', day = now(), secret = 'b', token = md5('')::uuid, sum = 1.5, tags = '{1}'");
        List.of("day", "secret", "token", "sum", "tags")
                .forEach(column -> jdbc.execute("ALTER TABLE events ALTER " + column + " SET NOT NULL"));
        List.of("events", "e1", "e2", "e3")
                .forEach(table -> jdbc.execute("ALTER TABLE " + table + " REPLICA IDENTITY " + identity));
        run();

        migrate("WITH old AS (DELETE FROM e1 RETURNING *) INSERT INTO e1 SELECT * FROM old; TRUNCATE e1");

        assertThat(briefs()).hasSize(6).endsWith("d 10", "c 10", "d 10");
        assertThat(stored().get(5).envelope().get("before"))
                .isEqualTo(stored().get(3).envelope().get("before"));
    }

    @Test
    void shouldRepeatNoHandledRowButPublishThoseOfAnAttachedPartition() throws Exception {
        jdbc.execute("INSERT INTO orders VALUES (1); " + EVENTS.formatted("PRIMARY KEY"));
        runOnEmptiedWorkQueue();

        migrate("REINDEX TABLE CONCURRENTLY orders", "VACUUM FULL events");
        migrate("ALTER TABLE orders ALTER id TYPE BIGINT", "ALTER TABLE events DETACH PARTITION e3");
        migrate("ALTER TABLE orders RENAME TO sales", "DROP TABLE e2");
        assertThat(briefs()).isEmpty();

        migrate("""
                CREATE TABLE e4 (LIKE events); INSERT INTO e4 VALUES (40); ALTER TABLE events ATTACH PARTITION e4 FOR VALUES FROM (40) TO (50)""");
        assertThat(stored())
                .filteredOn(change -> change.table().equals("events"))
                .map(StoredChange::brief)
                .containsExactly("r 40");
    }

    @Test
    void shouldNotRepeatWhatTheLogHasBroughtForANewTableOrPartition() throws Exception {
        streams.addStream(stream().retentionPolicy(RetentionPolicy.Interest).build());
        jdbc.execute(EVENTS.formatted("PRIMARY KEY"));
        run();

        migrate("""
                CREATE TABLE e4 PARTITION OF events DEFAULT; INSERT INTO events VALUES (40);
                CREATE TABLE lines (id INT PRIMARY KEY); INSERT INTO lines VALUES (1)""", "INSERT INTO events VALUES (41)");

        assertThat(streams.getStreamInfo(name).getStreamState().getLastSequence())
                .isEqualTo(6);
    }

    @Test
    void shouldNotRepeatARowThatHasExpiredAndLeftAMarker() throws Exception {
        streams.addStream(stream().maxMessages(2).build());
        jdbc.execute("INSERT INTO orders VALUES (1)");
        run();
        nats.jetStream()
                .publish("cdc." + name + ".public.orders.1", new Headers().put("Nats-Marker-Reason", "MaxAge"), null);

        migrate("REINDEX TABLE CONCURRENTLY orders");

        assertThat(streams.getStreamInfo(name).getStreamState().getLastSequence())
                .isEqualTo(2);
    }

    @Test
    void shouldReportMissedChangesOfAWorkQueueUntilAsked() throws Exception {
        jdbc.execute("INSERT INTO orders VALUES (1); CREATE PUBLICATION nats_" + name + " FOR TABLE orders");
        runOnEmptiedWorkQueue();

        jdbc.execute(
                "ALTER PUBLICATION nats_%1$s DROP TABLE orders; INSERT INTO orders VALUES (2); ALTER PUBLICATION nats_%1$s ADD TABLE orders"
                        .formatted(name));
        awaitResyncs(instance);
        jdbc.execute("REINDEX TABLE CONCURRENTLY orders");
        awaitResyncs(instance);

        assertThat(briefs()).isEmpty();
        awaitDown(instance, "[public.orders]", "may have been missed", "POST /actuator/natssources/");
        endpoint.resync(name, "public.orders", false);
        awaitInStep(instance);
        assertThat(briefs()).containsExactly("r 1", "r 2");
    }

    @Test
    void shouldBringBackTheRowsWhoseOldKeysItDeletesFromAWorkQueue() throws Exception {
        runOnEmptiedWorkQueue();
        migrate("INSERT INTO orders VALUES (1, 'a')");

        migrate("ALTER TABLE orders DROP CONSTRAINT orders_pkey, ADD PRIMARY KEY (note)");

        assertThat(briefs()).containsExactly("c 1", "d 1", "r a");
        assertThat(stored().get(1).envelope().at("/before/id").asInt()).isEqualTo(1);
    }

    @Test
    void shouldNeedNoOperatorForTheMaintenanceOfATableWithoutAKey() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute(EVENTS.formatted(""));
        run();

        migrate(
                "CREATE TABLE e4 PARTITION OF events DEFAULT",
                "VACUUM FULL events",
                "ALTER TABLE events DETACH PARTITION e1",
                "ALTER TABLE events ADD page TEXT");
        migrate("INSERT INTO events VALUES (21); ALTER TABLE events RENAME TO visits");

        assertThat(briefs()).containsExactly("r $none", "r $none", "r $none", "c $none");
        assertThat(instance.details().get("unverified")).asString().contains("public.visits");
    }

    @Test
    void shouldCompareOnlyTheTableThatHasLostAPartition() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute(EVENTS.formatted("PRIMARY KEY"));
        jdbc.execute("CREATE TABLE visits (id INT PRIMARY KEY) PARTITION BY LIST (id)");
        run();
        migrate("INSERT INTO orders VALUES (1)"); // the engine starts again after its snapshot

        migrate("DROP TABLE e1");
        assertThat(endpoint.table(name, "public.visits")).containsOnlyKeys("state");

        migrateWhileStopped(
                "CREATE TABLE v1 PARTITION OF visits DEFAULT; INSERT INTO visits VALUES (1)", "DROP TABLE v1");
        assertThat(briefs()).endsWith("d 10", "c 1", "d 1");
    }

    @Test
    void shouldCompareNothingForNewPartitionsThatWereNeverUsed() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute(EVENTS.formatted("PRIMARY KEY"));
        run("properties.table.include.list=public.events");

        migrate("CREATE TABLE e5 (LIKE events)", "ALTER TABLE events ATTACH PARTITION e5 FOR VALUES FROM (50) TO (60)");
        migrateWhileStopped(
                "CREATE TABLE e8 PARTITION OF events FOR VALUES FROM (80) TO (90) PARTITION BY LIST (id)",
                "CREATE TABLE e80 PARTITION OF e8 DEFAULT");
        assertThat(endpoint.table(name, "public.events").get("report")).isNull();

        migrate(
                "CREATE TABLE e4 (LIKE events); INSERT INTO e4 VALUES (40); ALTER TABLE events ATTACH PARTITION e4 FOR VALUES FROM (40) TO (50)");
        migrate("CREATE TABLE e6 PARTITION OF events FOR VALUES FROM (60) TO (70); TRUNCATE e1");
        migrateWhileStopped(
                "CREATE TABLE e7 PARTITION OF events DEFAULT; INSERT INTO events VALUES (70)", "TRUNCATE e7");
        assertThat(briefs().stream().skip(3)).containsExactly("r 40", "d 10", "c 70", "d 70");
    }

    @Test
    void shouldDeleteWhatANewPartitionHasLostWhileItWasDetached() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute(EVENTS.formatted("PRIMARY KEY"));
        run("properties.table.include.list=public.events");

        migrate("""
                CREATE TABLE e4 PARTITION OF events FOR VALUES FROM (40) TO (50); INSERT INTO events VALUES (40);
                ALTER TABLE events DETACH PARTITION e4; ALTER TABLE e4 REPLICA IDENTITY FULL; DELETE FROM e4;
                ALTER TABLE events ATTACH PARTITION e4 FOR VALUES FROM (40) TO (50)""");

        assertThat(briefs()).endsWith("c 40", "d 40");
    }

    @Test
    void shouldReportAPurgeBeforeItStartsOver() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders VALUES (1), (2)");
        run();
        migrateWhileStopped();
        instance.bean(ChangeSources.class).stop();
        dropSlot();
        jdbc.execute("DELETE FROM orders WHERE id = 2");

        streams.purgeStream(name);
        nats.keyValue(StateStore.BUCKET).delete(name);
        instance.bean(ChangeSources.class).start();

        awaitDown(instance, "[public.orders]", "cannot delete such rows");
        endpoint.resync(name, "public.orders", false);
        awaitInStep(instance);
        assertThat(briefs()).containsExactly("r 1");
    }

    @Test
    void shouldReportAPurgeWhileARenamedTableWasNotCaptured() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders VALUES (1), (2); CREATE TABLE lines (id INT PRIMARY KEY)");
        run("properties.table.include.list=public.(orders|sales|lines)");
        migrate("ALTER TABLE orders RENAME TO outside", "DELETE FROM outside WHERE id = 1");
        instance.bean(ChangeSources.class).stop();

        streams.purgeStream(name);
        jdbc.execute("ALTER TABLE outside RENAME TO sales");
        instance.bean(ChangeSources.class).start();

        awaitDown(instance, "[public.sales]", "cannot delete such rows");
    }

    @Test
    void shouldNotRepeatWhatAnEarlierLimitHasRemovedButRefillAfterAPurge() throws Exception {
        streams.addStream(stream().maxMessages(2).maxMessagesPerSubject(1).build());
        jdbc.execute("INSERT INTO orders VALUES (1), (2), (3)");
        run();
        // The source knows only the limits that it has seen.
        TableStore tables = new StateStore(instance.bean(KeyValueOperations.class), name).tables();
        await().until(() -> tables.read().trimmed().contains("public.orders"));

        streams.updateStream(stream().maxMessagesPerSubject(1).build());
        migrateWhileStopped("UPDATE orders SET note = 'a' WHERE id = 3; ALTER TABLE orders ADD paid BOOLEAN");
        assertThat(briefs()).containsExactly("r 2", "u 3");

        streams.purgeStream(name);
        await().untilAsserted(() -> assertThat(briefs()).containsExactly("r 1", "r 2", "r 3"));
        awaitInStep(instance);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeleteOrReportWhatARenamedTableHasLostWhileItWasNotCaptured(boolean keepsRows) throws Exception {
        streams.addStream(stream().maxMessages(keepsRows ? -1 : 1).build());
        jdbc.execute("INSERT INTO orders VALUES (1), (2); CREATE TABLE lines (id INT PRIMARY KEY)");
        run("properties.table.include.list=public.(orders|sales|lines)");

        migrate("ALTER TABLE orders RENAME TO outside", "DELETE FROM outside WHERE id = 1");
        assertThat(endpoint.tables(name)).containsOnlyKeys("public.lines");
        jdbc.execute("ALTER TABLE outside RENAME TO sales");

        if (keepsRows) {
            await().untilAsserted(() -> assertThat(briefs()).containsExactly("r 1", "r 2", "d 1", "r 2"));
            awaitInStep(instance);
        } else {
            awaitDown(instance, "[public.sales]", "cannot delete such rows");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeleteOrReportWhatIsGoneWhenItStartsOverAsAdvised(boolean keepsRows) throws Exception {
        streams.addStream(stream().maxMessages(keepsRows ? -1 : 2).build());
        jdbc.execute("INSERT INTO orders VALUES (1), (2), (3); CREATE TABLE clicks AS SELECT 1 AS n");
        run();
        migrateWhileStopped();
        instance.bean(ChangeSources.class).stop();
        dropSlot();
        jdbc.execute("DELETE FROM orders WHERE id < 3");
        instance.bean(ChangeSources.class).start();
        awaitDown(instance, "delete the key", "keep the stream's messages");

        nats.keyValue(StateStore.BUCKET).delete(name);

        awaitDown(instance, "[public.clicks], because the source has started over");
        if (keepsRows) {
            await().untilAsserted(() -> assertThat(briefs()).endsWith("d 1", "d 2"));
        } else {
            awaitDown(instance, "[public.orders]", "cannot delete such rows");
            endpoint.accept(name, "public.orders");
        }
        endpoint.accept(name, "public.clicks");
        awaitInStep(instance);
    }

    @Test
    void shouldStayUpAndShowAResyncThatRuns() throws Exception {
        streams.addStream(stream().build());
        run();
        try (var writer = jdbc.getDataSource().getConnection();
                var insert = writer.createStatement()) {
            insert.execute("BEGIN; INSERT INTO orders VALUES (1)");

            endpoint.resync(name, "public.orders", false);

            var health = await().until(instance::health, each -> each.toString().contains("public.orders"));
            assertThat(health.getStatus()).isEqualTo(Status.UP);
            assertThat(health.toString()).contains("resyncing={public.orders=an operator");
        }
    }
}
