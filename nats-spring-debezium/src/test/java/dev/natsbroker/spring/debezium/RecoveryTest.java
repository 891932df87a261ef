package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.api.StreamConfiguration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a source goes on after a failure, and when it must not. */
@Tag("full")
@Tag("capture")
class RecoveryTest extends PostgresFixture {
    private static final int SIZE_MAX = 4096;

    /** A source gets stuck at this row, with the changes before it stored and no position saved: as if it had crashed there. */
    private static final String TOO_LARGE = "repeat('x', " + SIZE_MAX + ")";

    private void letLargeRowsIn(StreamConfiguration.Builder stream) throws Exception {
        streams.updateStream(stream.maximumMessageSize(-1).build());
    }

    @Test
    void shouldStopAtARowThatIsTooLargeAndSayItInEveryInstance() throws Exception {
        streams.addStream(stream().maximumMessageSize(SIZE_MAX).build());
        Instance first = startAndCatchUp();
        Instance second = start();

        jdbc.execute("INSERT INTO orders VALUES (1, 'a'), (2, " + TOO_LARGE + "); UPDATE orders SET note = 'b'");

        awaitDown(first, "'cdc." + name + ".public.orders.2' is not stored");
        awaitDown(second, "'cdc." + name + ".public.orders.2' is not stored");
        assertThat(second.details().get("role")).isEqualTo("standby");
        assertThat(briefs()).doesNotContain("u 2");
        letLargeRowsIn(stream());
        awaitCaughtUp();
        assertThat(briefs())
                .containsExactlyInAnyOrder("c 1", "c 2", "u 1", "u 2")
                .containsSubsequence("c 2", "u 2");
        awaitUp(first);
        awaitUp(second);
    }

    @Test
    void shouldRepeatNothingAfterTheDuplicateWindowAlsoOnPartitions() throws Exception {
        List<String> declared = Stream.of("subjects=cdc." + name + ".>", "partitions=3", "duplicate-window=100ms")
                .map(each -> "nats.jetstream.streams." + name + "." + each)
                .toList();
        jdbc.execute("CREATE TABLE clicks (n INT)");
        Instance first = start(declared);
        awaitCaughtUp();

        jdbc.execute(
                "INSERT INTO orders SELECT generate_series(1, 9); UPDATE orders SET id = id + 10; INSERT INTO clicks VALUES (1), (1);"
                        + " INSERT INTO orders VALUES (0, repeat('x', 2000000))");
        awaitDown(first, "orders.0' is not stored");
        first.close();
        startAndCatchUp("properties.column.exclude.list=public.orders.note");

        List<StoredChange> all = new ArrayList<>();
        for (int partition = 0; partition < 3; partition++) {
            all.addAll(StoredChange.allIn(streams, name + "-" + partition));
        }
        assertThat(all).hasSize(9 + 2 * 9 + 2 + 1);
        assertThat(state().streamEnds())
                .isNotEmpty()
                .allSatisfy((stream, end) -> assertThat(stream).startsWith(name + "-"));
    }

    @Test
    void shouldNotLoseTheCreateForANewKeyWhoseDeleteIsStored() throws Exception {
        streams.addStream(stream().maximumMessageSize(SIZE_MAX).build());
        Instance first = startAndCatchUp("properties.max.batch.size=1");

        jdbc.execute("INSERT INTO orders VALUES (1, 'a'); UPDATE orders SET id = 2, note = " + TOO_LARGE);
        awaitDown(first, "orders.2' is not stored");
        first.close();
        letLargeRowsIn(stream());
        startAndCatchUp();

        assertThat(briefs()).containsExactly("c 1", "d 1", "c 2");
    }

    @Test
    void shouldPublishTheDeleteOfARowThatAnInterruptedSnapshotHasPublished() throws Exception {
        streams.addStream(stream().maximumMessageSize(SIZE_MAX).build());
        jdbc.execute("INSERT INTO orders VALUES (1, 'a'), (2, " + TOO_LARGE + ")");
        Instance first = start();
        awaitDown(first, "orders.2' is not stored");
        first.close();

        jdbc.execute("DELETE FROM orders WHERE id = 1");
        letLargeRowsIn(stream());
        startAndCatchUp();

        assertThat(briefs()).containsExactly("r 1", "r 2", "d 1");
    }

    @Test
    void shouldLetAStandbyTakeOverAndOutliveTheDatabase() throws Exception {
        streams.addStream(stream().build());
        Instance first = startAndCatchUp();
        Instance second = start();
        jdbc.execute("INSERT INTO orders VALUES (1)");
        awaitCaughtUp();

        first.close();
        jdbc.execute("INSERT INTO orders VALUES (2)");
        awaitCaughtUp();
        postgres.kill();
        awaitDown(second, "PostgreSQL at 127.0.0.1:" + postgres.port() + " cannot be queried");
        postgres.start();
        jdbc.execute("INSERT INTO orders VALUES (3)");
        awaitCaughtUp();

        assertThat(briefs()).containsExactly("c 1", "c 2", "c 3");
        awaitUp(second);
    }

    @Test
    void shouldRefuseASlotThatHasLostChangesAndStartOverWhenTold() throws Exception {
        streams.addStream(stream().build());
        startAndCatchUp().close();
        dropSlot();
        jdbc.execute("INSERT INTO orders VALUES (1)");

        Instance instance = start();
        awaitDown(
                instance,
                "slot 'nats_" + name + "' is missing",
                "delete the key '" + name + "' in the bucket 'source-positions'");
        jdbc.execute("SELECT pg_create_logical_replication_slot('nats_" + name + "', 'pgoutput')");
        awaitDown(instance, "ahead of the saved position");
        assertThat(stored()).isEmpty();
        nats.keyValue(StateStore.BUCKET).delete(name);

        awaitCaughtUp();
        assertThat(briefs()).containsExactly("r 1");
        awaitUp(instance);
    }

    @Test
    void shouldRefuseARestoredDatabaseButFollowAPromotedOne() throws Exception {
        streams.addStream(stream().build());
        startAndCatchUp().close();
        Position saved = state().position();
        long far = 1L << 50;
        Position ahead = saved.with(
                        new Position.Offset(saved.offsets().get(0).partition(), Map.of("lsn", far, "lsn_commit", far)))
                .with(new LogPlace(far, 1, far, 1, 0));
        jdbc.execute("INSERT INTO orders VALUES (1)");

        save(stateAt(ahead));
        Instance instance = start();
        awaitDown(instance, "the database was restored");
        instance.close();
        assertThat(state().isLost()).isTrue();
        save(stateAt(new Position(ahead.origin(), "00000000", ahead.epoch(), ahead.offsets(), ahead.published())));
        startAndCatchUp();

        assertThat(briefs()).containsExactly("c 1");
    }

    private static SourceState stateAt(Position position) {
        return new SourceState(position, Map.of(), "", Instant.now(), null, null, false);
    }

    @Test
    void shouldStayDownWhenTheLogOfARestoredDatabaseHasPassedThePosition() throws Exception {
        streams.addStream(stream().build());
        startAndCatchUp().close();
        save(new SourceState(state().position(), Map.of(), "", Instant.now(), null, "the database was restored", true));
        jdbc.execute("INSERT INTO orders VALUES (1)");

        Instance instance = start();

        await().until(() -> instance.details().get("role").equals("backing-off"));
        awaitDown(instance, "the database was restored");
        assertThat(stored()).isEmpty();
    }

    @Test
    void shouldRefuseToFinishASnapshotWhoseSlotIsGone() throws Exception {
        streams.addStream(stream().maximumMessageSize(SIZE_MAX).build());
        jdbc.execute("INSERT INTO orders VALUES (1, 'a'), (2, " + TOO_LARGE + ")");
        Instance first = start("properties.max.batch.size=1");
        awaitDown(first, "orders.2' is not stored");
        first.close();

        dropSlot();

        awaitDown(start(), "slot 'nats_" + name + "' is missing");
    }

    @Test
    void shouldKeepItsSnapshotWhenAWriteOfItsPositionWasNotAnswered() throws Exception {
        streams.addStream(stream().maximumMessageSize(SIZE_MAX).build());
        jdbc.execute("INSERT INTO orders VALUES (1, 'a'), (2, " + TOO_LARGE + ")");
        awaitDown(start(), "orders.2' is not stored");

        save(state());
        letLargeRowsIn(stream());
        awaitCaughtUp();

        assertThat(briefs()).containsExactly("r 1", "r 2");
    }

    @Test
    void shouldBeDownBesideAnotherApplicationWithASourceOfThisName() throws Exception {
        streams.addStream(stream().build());
        Instance owner = startAndCatchUp();

        Instance other = start("properties.database.dbname=postgres");

        awaitDown(
                other,
                "is that of the slot 'nats_" + name + "' of database '" + name + "'",
                "give this one another name");
        awaitUp(owner);
    }

    @Test
    void shouldBeDownWithoutAStreamAndWhileItsSlotGrows() throws Exception {
        jdbc.execute("INSERT INTO orders VALUES (1)");
        Instance instance = start("max-slot-size=1MB");
        awaitDown(instance, "No stream has the subjects 'cdc." + name + ".public.orders.*'");

        database("postgres").execute("CREATE TABLE " + name + " AS SELECT generate_series(1, 50000)");

        awaitDown(
                instance,
                "bytes of log for the replication slot 'nats_" + name + "', more than the 1048576 of max-slot-size");
        assertThat((Long) instance.details().get("slotBytes")).isGreaterThan(1 << 20);
    }

    @Test
    void shouldBeDownWhenNoInstanceHearsFromTheDatabase() throws Exception {
        streams.addStream(stream().build());
        startAndCatchUp().close();
        SourceState state = state();
        nats.keyValue("locks").put("source." + name, "an instance that hangs");

        save(new SourceState(state.position(), Map.of(), "", state.advanced().minusSeconds(120), null, null, false));

        awaitDown(start(), "No instance has got a change or a heartbeat");
    }
}
