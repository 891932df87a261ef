package dev.natsbroker.spring.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.debezium.resync.TableStore;
import dev.natsbroker.spring.release.RecordedStore;
import dev.natsbroker.spring.release.Releases;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** A source goes on at the position that a release has saved. {@link RecordedCapture} made the stores. */
@Tag("full")
class ReleasedCaptureTest {
    static List<String> releases() {
        return Releases.since("0.5.0");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldGoOnAtTheSavedPosition(String release) throws IOException {
        try (RecordedStore store = RecordedStore.of(release);
                Instance instance = RecordedCapture.start(store, RecordedCapture.reading("x,y,c"))) {
            RecordedCapture.awaitSaved(instance, "words", 3);

            assertThat(stored(instance, "words")).map(StoredChange::key).containsExactly("a", "b", "c");
        }
    }

    /** The database is not recorded, because only its own version of PostgreSQL could open it. */
    @ParameterizedTest
    @MethodSource("releases")
    void shouldReadAllOfAPositionInPostgres(String release) throws IOException {
        try (RecordedStore store = RecordedStore.of(release);
                Instance instance = RecordedCapture.start(store, List.of())) {
            byte[] saved = instance.bean(JetStreamOperations.class)
                    .execute(nats ->
                            nats.keyValue("source-positions").get("shop").getValue());
            String header = stored(instance, "shop").get(0).headers().getFirst(LogPlace.HEADER);

            SourceState state = RecordedCapture.state(instance, "shop");

            assertThatItHasAllOf(
                    StateStore.JSON.readTree(StateStore.JSON.writeValueAsBytes(state)),
                    StateStore.JSON.readTree(saved));
            assertThat(state.position().published())
                    .isNotNull()
                    .isEqualTo(LogPlace.fromHeader(header, state.position().epoch()));
        }
    }

    static List<String> releasesThatResync() {
        return Releases.since("0.6.0");
    }

    @ParameterizedTest
    @MethodSource("releasesThatResync")
    void shouldReadAllOfTheStatesAndReportsOfTables(String release) throws IOException {
        try (RecordedStore store = RecordedStore.of(release);
                Instance instance = RecordedCapture.start(store, List.of())) {
            TableStore tables = RecordedCapture.tables(instance);

            assertThat(tables.read().of(RecordedCapture.TABLE).doubt()).isEqualTo(RecordedCapture.REASON);
            assertThatItHasAllOf(treeOf(tables.read()), unzipped(instance, "shop.tables"));
            assertThatItHasAllOf(
                    treeOf(tables.reportOf(RecordedCapture.TABLE)),
                    unzipped(instance, "shop.reports.cHVibGljLm9yZGVycw=="));
        }
    }

    private static JsonNode treeOf(@Nullable Object read) {
        return StateStore.JSON.readTree(StateStore.JSON.writeValueAsBytes(read));
    }

    private static JsonNode unzipped(Instance instance, String key) throws IOException {
        byte[] saved = instance.bean(JetStreamOperations.class)
                .execute(nats -> nats.keyValue("source-positions").get(key).getValue());
        return StateStore.JSON.readTree(new GZIPInputStream(new ByteArrayInputStream(saved)));
    }

    /** A later version may add members. */
    private static void assertThatItHasAllOf(JsonNode read, JsonNode saved) {
        if (saved.isObject()) {
            assertThat(read.propertyNames()).containsAll(saved.propertyNames());
            saved.forEachEntry((name, value) -> assertThatItHasAllOf(read.path(name), value));
        } else {
            assertThat(read).isEqualTo(saved);
        }
    }

    private static List<StoredChange> stored(Instance instance, String stream) {
        return instance.bean(JetStreamOperations.class)
                .execute(nats -> StoredChange.allIn(nats.jetStreamManagement(), stream));
    }
}
