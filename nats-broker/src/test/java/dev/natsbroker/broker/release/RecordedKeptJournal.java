package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The journal entries of a missing stream, which a store keeps since 0.7.0. The directory of LATE is away from a crash until the recording ends, so
 * whoever opens the store finds its message only in those entries.
 */
final class RecordedKeptJournal {
    private final Path stores;
    private final Path away;
    private Path directory;

    RecordedKeptJournal(Path stores, Path away) {
        this.stores = stores;
        this.away = away;
        this.directory = away;
    }

    /** A replica would be copied from the others. */
    static boolean isIn(StoreKind kind) {
        return kind == StoreKind.SINGLE_KILLED;
    }

    /** Fills an empty store, and returns its contents. */
    static List<String> write(StoreContents client) throws Exception {
        client.createStream("LATE", 1, "\"subjects\":[\"late\"]");
        client.connection().jetStream().publish("late", "only in the journal".getBytes(UTF_8));
        return client.describe();
    }

    /** After the server was killed. */
    void takeTheStreamAway() throws IOException {
        try (Stream<Path> paths = Files.walk(stores)) {
            directory = paths.filter(path -> path.endsWith("stream.meta"))
                    .findFirst()
                    .orElseThrow()
                    .getParent();
        }
        Files.move(directory, away);
    }

    void bringTheStreamBack() throws IOException {
        assertThat(stores.resolve("S1/jetstream/journal-kept-0/lane-0")).isDirectoryContaining("glob:**.entries");
        Files.move(away, directory);
    }

    static void assertThatWorkContinues(StoreContents client) throws Exception {
        byte[] stored =
                client.connection().request("late", new byte[1], Await.LIMIT).getData();
        assertThat(GoJson.tree(stored).path("seq").asLong()).isEqualTo(2);
    }
}
