package dev.natsbroker.spring.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drawn tables, writes, migrations and stops. Whenever the health shows nothing, the stream folded by key equals the tables. Maintenance publishes nothing, and needs no operator. */
@Tag("full")
@Tag("capture")
class MigrationsTest extends PostgresFixture {
    private static final long SEED = Long.getLong("test.seed", 1);
    private static final int ROUNDS = Integer.getInteger("test.rounds", 6);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldEqualTheTablesWheneverTheHealthIsUp(boolean isFilteredAndCompacted) throws Exception {
        System.out.println("Seed " + SEED);
        Random random = new Random(isFilteredAndCompacted ? ~SEED : SEED);
        DrawnSchema schema = new DrawnSchema(random);
        streams.addStream(
                stream().maxMessagesPerSubject(isFilteredAndCompacted ? 1 : -1).build());
        commit(schema.create(false) + schema.create(true));
        Instance instance = isFilteredAndCompacted
                ? startAndCatchUp("properties.table.include.list=public.t[0-9]+")
                : startAndCatchUp();
        ChangeSources sources = instance.bean(ChangeSources.class);

        for (int round = 0; round < ROUNDS; round++) {
            for (int step = 0; step < 20; step++) {
                draw(random, schema, sources);
            }
            if (!sources.isRunning()) {
                sources.start();
            }
            awaitInStep(instance);

            // The rows under a former name stay in the stream, like those of a partition while it was detached.
            List<String> present =
                    jdbc.queryForList("SELECT relname FROM pg_class WHERE NOT relispartition", String.class);
            assertThat(Folded.stream(stored().stream()
                            .filter(change -> present.contains(change.table()))
                            .toList()))
                    .as("seed %d, round %d", SEED, round)
                    .containsExactlyElementsOf(Folded.database(jdbc));
            assertThatMaintenanceGoesUnnoticed(schema, instance);
        }
    }

    @Test
    void shouldRepeatNothingThatTheStreamHasRemoved() throws Exception {
        DrawnSchema schema = new DrawnSchema(new Random(SEED));
        streams.addStream(stream().maxMessages(5).build());
        commit(schema.create(false) + schema.create(true));
        Instance instance = startAndCatchUp();

        for (int round = 0; round < ROUNDS; round++) {
            commit(schema.write());
            awaitInStep(instance);
            assertThatMaintenanceGoesUnnoticed(schema, instance);
        }
    }

    private void assertThatMaintenanceGoesUnnoticed(DrawnSchema schema, Instance instance) throws Exception {
        long before = streams.getStreamInfo(name).getStreamState().getLastSequence();
        for (int step = 0; step < 3; step++) {
            schema.maintain().forEach(this::commit);
        }
        awaitResyncs(instance);

        assertThat(instance.details().get("problem")).as("seed %d", SEED).isNull();
        assertThat(streams.getStreamInfo(name).getStreamState().getLastSequence())
                .as("seed %d", SEED)
                .isEqualTo(before);
    }

    private void draw(Random random, DrawnSchema schema, ChangeSources sources) {
        int dice = random.nextInt(100);
        if (dice < 2) {
            commit(schema.create(random.nextBoolean()));
        } else if (dice < 4) {
            commit("DROP PUBLICATION IF EXISTS nats_" + name);
        } else if (dice < 10) {
            stopOrStart(sources);
        } else if (dice < 20 && sources.isRunning()) {
            awaitCaughtUp(); // so that the next steps meet a resync
        } else {
            commit(dice < 40 ? schema.migrate() : schema.write());
        }
    }

    private static void stopOrStart(ChangeSources sources) {
        System.out.println(sources.isRunning() ? "Stop" : "Start");
        if (sources.isRunning()) {
            sources.stop();
        } else {
            sources.start();
        }
    }

    private void commit(String sql) {
        System.out.println(sql);
        jdbc.execute(sql);
    }
}
