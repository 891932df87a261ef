package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

/** A database or a stream that has gone back to an earlier state. */
@Tag("full")
@Tag("capture")
class RestoreTest extends PostgresFixture {
    @Test
    void shouldRefuseARestoredDatabaseWhoseLogHasPassedThePosition() throws Exception {
        streams.addStream(stream().build());
        startAndCatchUp().close();
        Path data = Path.of(jdbc.queryForObject("SHOW data_directory", String.class));
        Path copy = data.resolveSibling("copy");
        postgres.kill();
        assertThat(new ProcessBuilder("cp", "-a", data.toString(), copy.toString())
                        .start()
                        .waitFor())
                .isZero();
        postgres.start();
        jdbc.execute("INSERT INTO orders VALUES (1)");
        startAndCatchUp().close();
        String end = jdbc.queryForObject("SELECT pg_current_wal_lsn()::text", String.class);

        postgres.kill();
        FileSystemUtils.deleteRecursively(data);
        Files.move(copy, data);
        postgres.start();
        jdbc.execute("INSERT INTO orders VALUES (2)");
        await().until(() -> {
            jdbc.execute("SELECT pg_logical_emit_message(true, 'filler', repeat('x', 100000))");
            return jdbc.queryForObject("SELECT pg_current_wal_lsn() > ?::pg_lsn", Boolean.class, end);
        });

        awaitDown(start(), "the database was restored");
        assertThat(briefs()).containsExactly("c 1");
    }

    @Test
    void shouldRefuseAStreamThatWasCreatedAgainUntilItStartsOver() throws Exception {
        streams.addStream(stream().build());
        jdbc.execute("INSERT INTO orders VALUES (1)");
        Instance instance = startAndCatchUp();

        streams.deleteStream(name);
        streams.addStream(stream().build());
        awaitDown(instance, "Stream '" + name + "' has lost changes");
        jdbc.execute("INSERT INTO orders VALUES (2), (3)");
        await().until(() -> state().isLost());
        awaitDown(instance, "Stream '" + name + "' has lost changes", "To start over");

        dropSlot();
        streams.purgeStream(name);
        nats.keyValue(StateStore.BUCKET).delete(name);
        awaitCaughtUp();
        assertThat(briefs()).containsExactly("r 1", "r 2", "r 3");
        awaitUp(instance);
    }
}
