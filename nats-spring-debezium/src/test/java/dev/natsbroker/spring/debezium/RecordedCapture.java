package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.bench.spring.Postgres;
import dev.natsbroker.spring.debezium.resync.ResyncReport;
import dev.natsbroker.spring.debezium.resync.TableState;
import dev.natsbroker.spring.debezium.resync.TableState.Scope;
import dev.natsbroker.spring.debezium.resync.TableStore;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.release.RecordedStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Writes the store for {@link ReleasedCaptureTest} to the file that the argument names. The source "words" has read two words, and "shop" one insert from
 * PostgreSQL, which must be installed. Since 0.6.0 that table has the report of a dry run, and a resync is due.
 */
final class RecordedCapture {
    static final String TABLE = "public.orders";
    static final String REASON = "an operator has requested a resync";

    private RecordedCapture() {}

    public static void main(String[] arguments) throws Exception {
        try (RecordedStore store = RecordedStore.empty()) {
            try (Instance instance = start(store, reading("a,b"))) {
                awaitSaved(instance, "words", 2);
            }
            captureAnInsert(store);
            store.stopAndSave(Path.of(arguments[0]));
        }
    }

    private static void captureAnInsert(RecordedStore store) throws Exception {
        try (Postgres postgres = new Postgres(Postgres.installed().orElseThrow(), "wal_level = logical")) {
            postgres.start();
            JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(postgres.url()));
            jdbc.execute("CREATE TABLE orders (id INT PRIMARY KEY)");
            try (Instance instance = start(store, Instance.reading(postgres, "postgres", "shop"))) {
                await().ignoreExceptions()
                        .until(() ->
                                !state(instance, "shop").position().offsets().isEmpty());
                jdbc.execute("INSERT INTO orders VALUES (1)");
                awaitSaved(instance, "shop", 1);
                await().ignoreExceptions().until(() -> {
                    tables(instance).update(all -> all.with(TABLE, TableState::withDryRun));
                    ResyncReport report = tables(instance).reportOf(TABLE);
                    return report != null && report.rows() == 1;
                });
            }
        }
        try (Instance instance = start(store, List.of())) {
            tables(instance).update(all -> all.with(TABLE, state -> state.requested(REASON, Scope.ALL_ROWS)));
        }
    }

    static TableStore tables(Instance instance) {
        return new StateStore(instance.bean(KeyValueOperations.class), "shop").tables();
    }

    static List<String> reading(String words) {
        return Instance.ofSource(
                "words", "properties.connector.class=" + ListConnector.class.getName(), "properties.words=" + words);
    }

    /** Each source has a stream of its name. */
    static Instance start(RecordedStore store, List<String> source) {
        List<String> properties = new ArrayList<>(store.properties());
        properties.add("nats.jetstream.streams.words.subjects=cdc.words.>");
        properties.add("nats.jetstream.streams.shop.subjects=cdc.shop.>");
        properties.addAll(source);
        return new Instance(properties);
    }

    static void awaitSaved(Instance instance, String source, long sequence) {
        await().ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(state(instance, source).streamEnds()).containsEntry(source, sequence));
    }

    static SourceState state(Instance instance, String source) {
        StateStore store = new StateStore(instance.bean(KeyValueOperations.class), source);
        return Objects.requireNonNull(store.read(), "no position is saved").state();
    }
}
