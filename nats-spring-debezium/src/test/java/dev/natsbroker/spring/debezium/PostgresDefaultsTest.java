package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ordinary databases need no further property. */
@Tag("full")
@Tag("capture")
class PostgresDefaultsTest extends CatalogFixture {
    @Test
    void shouldPublishEachRowOfAPartitionedTableOnceAndUnderItsName() throws Exception {
        streams.addStream(stream().build());
        run("""
                CREATE TABLE events (id INT, note TEXT, PRIMARY KEY (id) INCLUDE (note)) PARTITION BY LIST (id);
                CREATE TABLE "E1" PARTITION OF events FOR VALUES IN (1); INSERT INTO events VALUES (1)""");
        Instance instance = startAndCatchUp();
        assertThat(briefs()).containsExactly("r 1");

        run("CREATE TABLE e2 PARTITION OF events DEFAULT; INSERT INTO events VALUES (2)");
        awaitCaughtUp();

        assertThat(briefs()).contains("c 2");
        assertThat(stored()).extracting(StoredChange::table).containsOnly("events");
        awaitUp(instance);
    }

    @Test
    void shouldBreakNoWriteToAnotherTableAndHaveAFailoverSlot() throws Exception {
        streams.addStream(stream().build());
        run("CREATE TABLE clicks AS SELECT 1 AS n");
        startAndCatchUp("properties.table.include.list=public.orders");

        run("UPDATE clicks SET n = 2; INSERT INTO orders VALUES (1)");
        awaitCaughtUp();

        assertThat(briefs()).containsExactly("c 1");
        assertThat(jdbc.queryForMap("SELECT * FROM pg_replication_slots WHERE database = ?", name))
                .as("the slot, which has this column from PostgreSQL 17")
                .doesNotContainEntry("failover", false);
    }

    @Test
    void shouldCaptureATableThatIsCreatedAfterItsStart() throws Exception {
        streams.addStream(stream().build());
        Instance instance = startAndCatchUp("properties.table.include.list=public.returns");
        awaitDown(instance, "'public.returns' of table.include.list matches no table");

        jdbc.execute("CREATE TABLE returns (id INT PRIMARY KEY); INSERT INTO returns VALUES (1)");
        awaitInStep(instance);
        run("DELETE FROM returns");
        awaitCaughtUp();

        assertThat(briefs()).containsExactly("r 1", "d 1");
    }

    @Test
    void shouldKeepItsPositionWhetherOrNotFunctionsAreRefused() throws Exception {
        streams.addStream(stream().build());
        String user = createUser();
        run("GRANT SELECT ON orders TO PUBLIC; CREATE PUBLICATION nats_" + name + " FOR TABLE orders");
        run(
                "REVOKE ALL ON FUNCTION pg_control_system, pg_control_checkpoint, pg_walfile_name, pg_last_wal_replay_lsn, pg_logical_slot_peek_binary_changes FROM PUBLIC");
        assertThat(source(user).facts())
                .usingRecursiveComparison()
                .ignoringFields("end")
                .isEqualTo(source().facts());
        assertThat(source(user).insertPosition()).isPositive();
        assertThat(source(user).lacksCommit("0/1", Instant.EPOCH)).isFalse();
        startAndCatchUp("properties." + user).close();

        run("INSERT INTO orders VALUES (1)");
        awaitUp(startAndCatchUp());

        assertThat(briefs()).containsExactly("c 1");
    }

    @Test
    void shouldCaptureMoreWideRowsThanTheHeapHolds(@TempDir Path folder) throws Exception {
        streams.addStream(stream().maxMessages(10).build());
        String insert = "INSERT INTO orders SELECT n, repeat('x', 1000000) FROM generate_series(?, ?) n";
        run("ALTER TABLE orders ALTER note SET COMPRESSION lz4");
        jdbc.update(insert, 1, 400);
        List<String> properties = new ArrayList<>(Instance.reading(postgres, name, name));
        properties.add("nats.servers=" + nats.getConnectedUrl());
        properties.addAll(Wait.PROPERTIES);
        KillableJvm application = KillableJvm.application(folder.resolve("log"), properties);
        try {
            awaitStored(400, application);
            jdbc.update(insert, 401, 800);
            awaitStored(800, application);
        } finally {
            application.kill();
        }
    }

    private void awaitStored(long messages, KillableJvm application) {
        await().atMost(Duration.ofMinutes(2))
                .failFast(() -> assertThat(application.toString()).doesNotContain("OutOfMemoryError", "has failed"))
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(
                                streams.getStreamInfo(name).getStreamState().getLastSequence())
                        .as("%s", application)
                        .isEqualTo(messages));
    }
}
