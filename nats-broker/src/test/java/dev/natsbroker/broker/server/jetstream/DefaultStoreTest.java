package dev.natsbroker.broker.server.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that name no store directory get one each, and the same again at their next start. */
class DefaultStoreTest {
    @TempDir
    private Path folder;

    private Path first = Path.of("");

    @BeforeEach
    void chooseFirst() {
        first = folder.resolve("nats");
    }

    private static Path directoryOf(DefaultStore store) {
        return store.in(JetStreamOptions.defaults()).dataDirectory().getParent();
    }

    private Path start(String server) throws IOException {
        try (DefaultStore store = DefaultStore.claim(first, server)) {
            return directoryOf(store);
        }
    }

    @Test
    void shouldGiveEachServerItsOwn() throws IOException {
        try (DefaultStore a = DefaultStore.claim(first, "h:1");
                DefaultStore b = DefaultStore.claim(first, "h:2")) {
            assertThat(directoryOf(a)).isEqualTo(first);
            assertThat(directoryOf(b)).isEqualTo(folder.resolve("nats-2"));
        }

        // in another order, and one at a time
        assertThat(start("h:2")).isEqualTo(folder.resolve("nats-2"));
        assertThat(start("h:3")).isEqualTo(folder.resolve("nats-3"));
        assertThat(start("h:1")).isEqualTo(first);
    }

    @Test
    void shouldShareNoneAmongServersOfTheSameName() throws IOException {
        try (DefaultStore a = DefaultStore.claim(first, "any port");
                DefaultStore b = DefaultStore.claim(first, "any port")) {
            assertThat(directoryOf(a)).isNotEqualTo(directoryOf(b));
        }
        assertThat(start("any port")).isEqualTo(first);
    }

    @Test
    void shouldTakeTheStoreOfAnEarlierVersion() throws IOException {
        Files.createDirectories(first.resolve("jetstream/accounts"));

        assertThat(start("h:2")).isEqualTo(first);
    }

    @Test
    void shouldLeaveConfiguredDirectoriesAlone() throws IOException {
        BrokerOptions options = BrokerOptions.builder()
                .jetStream(js -> js.enabled(true).storeDirectory(first))
                .build();

        try (DefaultStore store = DefaultStore.of(options, Disk.system())) {
            assertThat(store.in(options.jetStream())).isEqualTo(options.jetStream());
            assertThat(first).doesNotExist();
        }
    }
}
