package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.bench.spring.Postgres;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.kv.KeyValueOperations;
import io.nats.client.Nats;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Which rows a resync deletes if two sources, or two servers, have the same subjects and database name. The sources take turns, because the names of their
 * MBeans would collide in one JVM.
 */
@Tag("full")
@Tag("capture")
class ShardsTest extends PostgresFixture {
    private static final String EVENTS = """
            CREATE TABLE events (id INT PRIMARY KEY) PARTITION BY RANGE (id);
            CREATE TABLE e1 PARTITION OF events FOR VALUES FROM (10) TO (20)""";

    private static Postgres secondServer;

    private final String other = name + "other";
    private NatsBroker broker;
    private JdbcTemplate second;

    /** The user "restricted" may not read the position of the other source. */
    private String user = "restricted";

    @BeforeAll
    static void startSecondServer() throws Exception {
        secondServer = new Postgres(
                Postgres.installed().orElseThrow(), "wal_level = logical", "max_replication_slots = 50", "fsync = off");
        secondServer.start();
    }

    @AfterAll
    static void stopSecondServer() throws IOException {
        if (secondServer != null) {
            secondServer.close();
        }
    }

    @BeforeEach
    void startBroker(@TempDir Path store) throws Exception {
        String config = """
                jetstream { store_dir: "%s" }
                listen: "127.0.0.1:-1"
                no_auth_user: admin
                authorization { users: [
                  {user: admin, password: p},
                  {user: restricted, password: p, permissions: {publish: {deny: "$JS.API.DIRECT.GET.*.$KV.*.%s"}}}] }
                """.formatted(store, other);
        broker = NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(config, BrokerOptions.defaults())
                .options());
        nats.close();
        nats = Nats.connect(broker.clientUri().toString());
        streams = nats.jetStreamManagement();
        streams.addStream(stream().build());
        new JdbcTemplate(new DriverManagerDataSource(secondServer.url())).execute("CREATE DATABASE " + name);
        second = new JdbcTemplate(
                new DriverManagerDataSource(secondServer.url().replace("/postgres?", "/" + name + "?")));
        jdbc.execute(EVENTS);
        second.execute(EVENTS);
    }

    @AfterEach
    void stopBroker() throws InterruptedException {
        nats.close();
        broker.close();
    }

    private Instance startOwn() {
        List<String> all = new ArrayList<>(Instance.ofSource(name, "properties.table.exclude.list=public.none"));
        all.add("nats.servers=" + broker.clientUri().toString().replace("//", "//" + user + ":p@"));
        all.add("nats.request-timeout=5s");
        all.add("nats.connect-timeout=5s");
        all.add("management.endpoints.web.exposure.include=natssources");
        return start(all);
    }

    /** Runs this test's source until it is in step, and returns what it has published. */
    private List<String> runOwn() throws Exception {
        int before = stored().size();
        try (Instance instance = startOwn()) {
            awaitInStep(instance);
        }
        return briefs().stream().skip(before).toList();
    }

    private List<String> resyncOwn() throws Exception {
        int before = stored().size();
        try (Instance instance = startOwn()) {
            awaitInStep(instance);
            instance.bean(SourcesEndpoint.class).resync(name, "public.events", false);
            awaitInStep(instance);
        }
        return briefs().stream().skip(before).toList();
    }

    /** Runs a source on the same subjects until its snapshot has ended. */
    private void takeSnapshot(String source, Postgres server) {
        List<String> all = new ArrayList<>(Instance.ofSource(name, "enabled=" + source.equals(name)));
        all.addAll(Instance.reading(server, name, source));
        all.addAll(Instance.ofSource(source, "properties.topic.prefix=" + name));
        all.add("nats.servers=" + broker.clientUri());
        try (Instance instance = start(all)) {
            StateStore store = new StateStore(instance.bean(KeyValueOperations.class), source);
            await().until(
                            store::read,
                            stored -> stored != null
                                    && !stored.state().position().offsets().isEmpty());
        }
    }

    /** Stores the last message again, with the headers that releases up to 0.8.0 give the row of a snapshot. */
    private void removeOriginOfLastRow() throws Exception {
        List<StoredChange> all = stored();
        StoredChange last = all.get(all.size() - 1);
        Headers headers = new Headers().put("Content-Type", "application/json").put("Nats-Msg-Key", last.key());
        nats.jetStream().publish(last.subject(), headers, StateStore.JSON.writeValueAsBytes(last.envelope()));
    }

    @Test
    void shouldDeleteTheRowsThatAnEarlierReleaseHasPublished() throws Exception {
        jdbc.execute("INSERT INTO events VALUES (10)");
        runOwn();
        removeOriginOfLastRow();
        nats.keyValue(StateStore.BUCKET).put(other, "hidden");
        assertThat(resyncOwn()).isEmpty();

        jdbc.execute("TRUNCATE e1");

        assertThat(runOwn()).containsExactly("d 10");
    }

    @Test
    void shouldDeleteTheRowsThatItHasPublishedFromItsFormerServer() throws Exception {
        second.execute("INSERT INTO events VALUES (10), (11)");
        takeSnapshot(name, secondServer);
        jdbc.execute("INSERT INTO events VALUES (11)");

        nats.keyValue(StateStore.BUCKET).delete(name);

        assertThat(runOwn()).containsExactly("r 11", "d 10");
    }

    /** Until then, the former name may be that of a shard whose server was cloned from this one. */
    @Test
    void shouldDeleteTheRowsOfItsFormerNameOnlyWhenThatPositionIsDeleted() throws Exception {
        jdbc.execute("INSERT INTO events VALUES (10)");
        takeSnapshot(other, postgres);
        jdbc.execute("TRUNCATE e1");
        assertThat(resyncOwn()).isEmpty();
        user = "admin";
        assertThat(resyncOwn()).isEmpty();

        nats.keyValue(StateStore.BUCKET).delete(other);

        assertThat(resyncOwn()).containsExactly("d 10");
    }

    @ParameterizedTest
    @ValueSource(strings = {"restricted", "admin"})
    void shouldDeleteOnlyItsOwnRowsAlsoWhileTheOtherShardStartsOver(String natsUser) throws Exception {
        user = natsUser;
        jdbc.execute("INSERT INTO events VALUES (10), (12)");
        runOwn();
        second.execute("INSERT INTO events VALUES (11), (12)"); // 12 has moved
        takeSnapshot(other, secondServer);

        jdbc.execute("TRUNCATE e1");

        assertThat(runOwn()).containsExactly("d 10");
        nats.keyValue(StateStore.BUCKET).delete(other);
        assertThat(resyncOwn()).isEmpty();
    }

    @Test
    void shouldKeepTheRowsThatAnEarlierReleaseMayHavePublishedForAnotherShard() throws Exception {
        user = "admin";
        second.execute("INSERT INTO events VALUES (11)");
        takeSnapshot(other, secondServer);
        removeOriginOfLastRow();

        assertThat(resyncOwn()).isEmpty();
    }

    @Test
    void shouldTakeOverAnUnchangedRowThatHasMovedInWithItsPartition() throws Exception {
        runOwn();
        second.execute("CREATE TABLE e2 PARTITION OF events DEFAULT; INSERT INTO events VALUES (20)");
        takeSnapshot(other, secondServer);

        jdbc.execute(
                "CREATE TABLE e2 (LIKE events); ALTER TABLE e2 REPLICA IDENTITY FULL; INSERT INTO e2 VALUES (20); ALTER TABLE events ATTACH PARTITION e2 DEFAULT");
        assertThat(runOwn()).containsExactly("r 20");

        jdbc.execute("DROP TABLE e2");
        assertThat(runOwn()).containsExactly("d 20");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTruncateATableThatGainsAKeyUnlessAnotherShardHasRowsOfIt(boolean isShared) throws Exception {
        second.execute(isShared ? "CREATE TABLE clicks AS SELECT 1 AS n" : "INSERT INTO events VALUES (11)");
        takeSnapshot(other, secondServer);
        jdbc.execute("CREATE TABLE clicks AS SELECT 2 AS n");
        runOwn();

        jdbc.execute("ALTER TABLE clicks ADD PRIMARY KEY (n)");

        assertThat(runOwn()).isEqualTo(isShared ? List.of("r 2") : List.of("t $all", "r 2"));
    }

    @Test
    void shouldNotTruncateTheRowsOfAnotherShardForItsNewTableWithoutAKey() throws Exception {
        runOwn();
        second.execute("CREATE TABLE clicks AS SELECT 1 AS n");
        takeSnapshot(other, secondServer);

        jdbc.execute("CREATE TABLE clicks AS SELECT 2 AS n");

        assertThat(runOwn()).containsExactly("r $none");
    }
}
